#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/quorum.h"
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

// Configuration changes as they are proposed and stored in log entries. Changer applies them.
// kAddVoter also promotes a learner, kAddLearner also demotes a voter, and Raft ignores kUpdate.
enum class ConfChangeKind : uint8_t { kAddVoter = 0, kRemove = 1, kUpdate = 2, kAddLearner = 3 };

struct NodeChange {
  ConfChangeKind kind = ConfChangeKind::kAddVoter;
  NodeId node = 0;  // 0 if the application rejected this change; it is then skipped.
  friend bool operator==(const NodeChange&, const NodeChange&) = default;
};

// How a change uses joint consensus.
// - kAuto: enters a joint configuration only for multiple changes, and exits it automatically.
// - kImplicit: always enters a joint configuration, and exits it automatically.
// - kExplicit: always enters a joint configuration, and stays until an empty change is proposed.
enum class Transition : uint8_t { kAuto = 0, kImplicit = 1, kExplicit = 2 };

// ConfChange is the payload of a configuration entry. An empty kAuto change means "exit the joint
// configuration".
struct ConfChange {
  Transition transition = Transition::kAuto;
  std::vector<NodeChange> changes;
  std::string context;  // Opaque application data.

  bool leaves_joint() const { return changes.empty() && transition == Transition::kAuto; }
  // Returns nullopt if the change does not enter a joint configuration. Otherwise returns whether
  // that configuration is left automatically.
  std::optional<bool> enters_joint() const;

  // Encodes version, transition, changes and context. A leave-joint change without context encodes
  // as the empty string.
  std::string encode() const;
  // Returns nullopt if `bytes` is malformed.
  static std::optional<ConfChange> decode(std::string_view bytes);

  friend bool operator==(const ConfChange&, const ConfChange&) = default;
};

// Formats changes in etcd's notation. "v1 l2 r3 u4" makes 1 a voter and 2 a learner, removes 3 and
// updates 4 (a no-op for Raft).
std::string to_string(const std::vector<NodeChange>& changes);
// Parses that notation. Returns nullopt on a syntax error.
std::optional<std::vector<NodeChange>> parse_changes(std::string_view text);

}  // namespace bookstore::raft
