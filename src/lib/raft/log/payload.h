#pragma once

#include <atomic>
#include <cstddef>
#include <string_view>
#include <utility>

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

}  // namespace bookstore::raft
