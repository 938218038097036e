#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/types.h"

namespace bookstore::raft {

// Payload is an immutable, reference-counted byte string that the log, messages and storage share.
// The bytes and the count take one allocation, and an empty payload takes none. Different copies
// may be used and destroyed on different threads.
class Payload {
 public:
  Payload() = default;
  explicit Payload(std::string_view bytes);
  Payload(const Payload& other) : block_(other.block_) { add_ref(); }
  Payload(Payload&& other) noexcept : block_(std::exchange(other.block_, nullptr)) {}
  Payload& operator=(Payload other) noexcept {
    std::swap(block_, other.block_);
    return *this;
  }
  ~Payload() {
    if (block_ != nullptr) release();
  }

  std::string_view bytes() const;
  size_t size() const { return block_ == nullptr ? 0 : block_->size; }
  bool empty() const { return size() == 0; }

  friend bool operator==(const Payload& a, const Payload& b) { return a.bytes() == b.bytes(); }

 private:
  struct Block {
    std::atomic<size_t> ref_count;
    size_t size;  // Number of bytes, which are stored directly after the block.
  };
  void add_ref() const {
    if (block_ != nullptr) block_->ref_count.fetch_add(1, std::memory_order_relaxed);
  }
  void release();

  Block* block_ = nullptr;  // Null if empty.
};

// A kConfChange entry holds one change and a kConfChangeV2 entry any number
// (raft/membership/configuration.h). Both take effect when applied, not when appended.
enum class EntryKind : uint8_t { kNormal, kConfChange, kConfChangeV2 };

// Entry is one record of the Raft log. Copies share the payload.
struct Entry {
  Term term = 0;
  Index index = 0;
  EntryKind kind = EntryKind::kNormal;
  Payload data;

  EntryId id() const { return {term, index}; }
  bool is_conf_change() const { return kind != EntryKind::kNormal; }
  friend bool operator==(const Entry&, const Entry&) = default;
};

// Returns the size of `entry` for size limits: its payload plus 24 bytes of overhead.
inline uint64_t entry_bytes(const Entry& entry) {
  constexpr uint64_t kOverhead = 24;
  return entry.data.size() + kOverhead;
}

// Returns the sum of entry_bytes().
uint64_t entries_bytes(std::span<const Entry> entries);
// Returns the total payload size, without overhead. Empty entries count as zero.
uint64_t payload_bytes(std::span<const Entry> entries);

// Returns the length of the longest prefix that fits in `max_bytes`, but at least 1 unless
// `entries` is empty.
size_t count_within(std::span<const Entry> entries, uint64_t max_bytes);

}  // namespace bookstore::raft
