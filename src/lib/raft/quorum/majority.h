#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <optional>
#include <span>
#include <vector>

#include "raft/node_set.h"

namespace bookstore::raft {

// Commit index and election result for one set of voters. joint.h combines two sets.
enum class VoteResult : uint8_t { kPending, kLost, kWon };
const char* to_string(VoteResult result);

// Returns the smallest number that is more than half of `n`.
inline size_t majority_of(size_t n) {
  return n / 2 + 1;
}

// Callable that returns a voter's acknowledged index, or nullopt if it is unknown.
template <class F>
concept AckedIndex = std::is_invocable_r_v<std::optional<Index>, F, NodeId>;
// Callable that returns whether a voter granted its vote, or nullopt if it has not responded.
template <class F>
concept CastVote = std::is_invocable_r_v<std::optional<bool>, F, NodeId>;

// Returns the (n/2+1)-th largest value of `acked`, which must not be empty. Reorders `acked`.
Index majority_index(std::span<Index> acked);

// Returns the largest index that a majority of `voters` has acknowledged (Raft paper §5.3). The
// caller must check the entry's term before committing it (§5.4.2). Returns kMaxIndex for an empty
// set, so that an empty half of a joint configuration has no effect.
template <AckedIndex Acked>
Index committed_index(const NodeSet& voters, const Acked& acked) {
  constexpr size_t kOnStack = 9;
  if (voters.empty()) return kMaxIndex;
  std::array<Index, kOnStack> stack_buffer;
  std::vector<Index> heap_buffer;
  std::span<Index> indexes(stack_buffer.data(), voters.size());
  if (voters.size() > kOnStack) {
    heap_buffer.resize(voters.size());
    indexes = heap_buffer;
  }
  std::transform(voters.begin(), voters.end(), indexes.begin(),
                 [&](NodeId id) { return acked(id).value_or(0); });
  return majority_index(indexes);
}

// Computes the result described below from the numbers of voters, grants and rejections.
VoteResult vote_result(size_t voters, size_t granted, size_t rejected);

// Returns kWon once a majority has granted its vote, kLost once that is impossible, and kPending
// otherwise. An empty set always wins.
template <CastVote Vote>
VoteResult vote_result(const NodeSet& voters, const Vote& vote) {
  size_t granted = 0;
  size_t rejected = 0;
  for (const NodeId id : voters) {
    const std::optional<bool> cast_vote = vote(id);
    if (cast_vote.has_value()) ++(*cast_vote ? granted : rejected);
  }
  return vote_result(voters.size(), granted, rejected);
}

}  // namespace bookstore::raft
