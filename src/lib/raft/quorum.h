#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "raft/types.h"

namespace bookstore::raft {

// NodeSet is a small sorted set of node ids, used for voters and learners. Iteration is always in
// ascending order, which keeps the Raft core deterministic. Not thread-safe.
class NodeSet {
 public:
  NodeSet() = default;
  NodeSet(std::initializer_list<NodeId> ids);
  explicit NodeSet(const std::vector<NodeId>& ids);

  void insert(NodeId id);
  void erase(NodeId id);
  bool contains(NodeId id) const;
  bool empty() const { return ids_.empty(); }
  size_t size() const { return ids_.size(); }
  auto begin() const { return ids_.begin(); }
  auto end() const { return ids_.end(); }
  const std::vector<NodeId>& ids() const { return ids_; }

  // Example: "(1 2 3)"
  std::string to_string() const;

  friend bool operator==(const NodeSet&, const NodeSet&) = default;

 private:
  std::vector<NodeId> ids_;  // Invariant: strictly ascending.
};

// Commit index and election result for one set of voters. JointVoters combines two sets.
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

// JointVoters holds the voters of a configuration: one set, or two during joint consensus (Raft
// paper §6, thesis §4.3). Elections and commits need a majority of each set. `outgoing` is empty if
// the configuration is not joint.
struct JointVoters {
  NodeSet incoming;
  NodeSet outgoing;

  bool joint() const { return !outgoing.empty(); }
  bool contains(NodeId id) const { return incoming.contains(id) || outgoing.contains(id); }
  NodeSet all() const;

  // Example: "(1 2 3)" or "(1 2 3)&&(1)"
  std::string to_string() const;

  friend bool operator==(const JointVoters&, const JointVoters&) = default;
};

// Returns the largest index acknowledged by a majority of both sets.
template <AckedIndex Acked>
Index committed_index(const JointVoters& voters, const Acked& acked) {
  return std::min(committed_index(voters.incoming, acked), committed_index(voters.outgoing, acked));
}

// Returns kLost if either vote is lost, kWon if both are won, and kPending otherwise.
VoteResult combine_vote_results(VoteResult incoming, VoteResult outgoing);

template <CastVote Vote>
VoteResult vote_result(const JointVoters& voters, const Vote& vote) {
  return combine_vote_results(vote_result(voters.incoming, vote),
                              vote_result(voters.outgoing, vote));
}

}  // namespace bookstore::raft
