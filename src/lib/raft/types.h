#pragma once

#include <cstdint>
#include <limits>

namespace bookstore::raft {

// Basic types and constants shared by the Raft library and its users.
using NodeId = uint64_t;
using Term = uint64_t;
using Index = uint64_t;

inline constexpr NodeId kNoNode = 0;
// Pseudo node ids that address the local storage threads (Options::asynchronous_writes).
inline constexpr NodeId kAppendThread = std::numeric_limits<NodeId>::max();
inline constexpr NodeId kApplyThread = std::numeric_limits<NodeId>::max() - 1;

inline constexpr Index kMaxIndex = std::numeric_limits<Index>::max();
// The largest term or index that is accepted from a peer or a disk, so that arithmetic on them
// cannot overflow.
inline constexpr uint64_t kCounterMax = uint64_t{1} << 62;
inline constexpr uint64_t kNoLimit = std::numeric_limits<uint64_t>::max();

inline bool is_local_thread(NodeId id) {
  return id == kAppendThread || id == kApplyThread;
}

// EntryId identifies a log entry. Two logs that contain the same EntryId are identical up to it
// (Log Matching Property, Raft paper §5.3).
struct EntryId {
  Term term = 0;
  Index index = 0;
  friend bool operator==(const EntryId&, const EntryId&) = default;
};

}  // namespace bookstore::raft
