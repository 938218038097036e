#pragma once

#include <algorithm>
#include <string>

#include "raft/quorum/majority.h"

namespace bookstore::raft {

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
