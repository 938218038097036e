#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "raft/membership/configuration.h"
#include "raft/tracker.h"

namespace bookstore::raft {

// A new configuration and its progress map, to be passed to Tracker::install().
struct ChangedConfiguration {
  Configuration config;
  ProgressMap progress;
};
// Holds the new configuration, or the reason why the change is invalid.
using ChangeResult = std::variant<ChangedConfiguration, std::string>;

// Changer computes configuration changes (thesis §4; joint consensus, §4.3) without modifying the
// tracker, which must outlive it. New members are probed starting at `last_index`.
class Changer {
 public:
  Changer(const Tracker& tracker, Index last_index) : tracker_(tracker), last_index_(last_index) {}

  // Changes at most one voter and any number of learners. Fails in a joint configuration.
  ChangeResult simple(const std::vector<NodeChange>& changes) const;
  // Enters a joint configuration in which the current voters are the outgoing voters.
  ChangeResult enter_joint(bool auto_leave, const std::vector<NodeChange>& changes) const;
  // Drops the outgoing voters and turns learners_next into learners.
  ChangeResult leave_joint() const;
  // Calls simple(), enter_joint() or leave_joint(), as `change` requires.
  ChangeResult apply(const ConfChange& change) const;
  // Builds the configuration stored in a snapshot, with initial progress for every member.
  // CHECK-fails if `state` is invalid.
  ChangedConfiguration restore(const ConfState& state) const;

 private:
  // Applies `changes` to `*to`. Returns an error message, or nullopt on success.
  std::optional<std::string> change(const std::vector<NodeChange>& changes,
                                    ChangedConfiguration* to) const;
  void make_voter(NodeId id, ChangedConfiguration* to) const;
  void make_learner(NodeId id, ChangedConfiguration* to) const;
  void remove(NodeId id, ChangedConfiguration* to) const;
  Progress initial_progress(bool learner) const;

  const Tracker& tracker_;
  Index last_index_;
};

}  // namespace bookstore::raft
