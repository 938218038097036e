#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "raft/log/payload.h"
#include "raft/types.h"

namespace bookstore::raft {

// A kConfChange entry holds one change and a kConfChangeV2 entry any number
// (raft/membership/conf_change.h). Both take effect when applied, not when appended.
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
