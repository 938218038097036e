#pragma once

#include <string>
#include <vector>

#include "raft/quorum/joint.h"
#include "raft/types.h"

namespace bookstore::raft {

// ConfState is the form of a Configuration that snapshots store: ascending lists of node ids.
struct ConfState {
  std::vector<NodeId> voters;
  std::vector<NodeId> voters_outgoing;
  std::vector<NodeId> learners;
  std::vector<NodeId> learners_next;
  bool auto_leave = false;

  // Example: "Voters:[1 2 3] VotersOutgoing:[] Learners:[] LearnersNext:[] AutoLeave:false"
  std::string to_string() const;
  friend bool operator==(const ConfState&, const ConfState&) = default;
};

// Configuration is the set of voters and learners of a cluster. Invariants, enforced by check():
// - No learner is a voter.
// - learners_next are outgoing-only voters. They become learners on leaving the joint
//   configuration.
// - auto_leave and learners_next are set only in a joint configuration.
struct Configuration {
  JointVoters voters;
  NodeSet learners;
  NodeSet learners_next;
  // If true, the leader proposes the end of the joint configuration by itself.
  bool auto_leave = false;

  // CHECK-fails if `state` violates an invariant.
  static Configuration from(const ConfState& state);
  // Skips the check, for untrusted input. Call validation_error() on the result.
  static Configuration from_unchecked(const ConfState& state);
  ConfState state() const;
  bool is_member(NodeId id) const { return voters.contains(id) || learners.contains(id); }
  // Describes the first violated invariant, or returns an empty string if all hold.
  std::string validation_error() const;
  void check() const;

  // Example: "voters=(2)&&(1) learners=(4) learners_next=(1) autoleave"
  std::string to_string() const;
  friend bool operator==(const Configuration&, const Configuration&) = default;
};

}  // namespace bookstore::raft
