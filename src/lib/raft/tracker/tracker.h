#pragma once

#include <map>
#include <optional>
#include <string>

#include "raft/membership/configuration.h"
#include "raft/tracker/progress.h"

namespace bookstore::raft {

using ProgressMap = std::map<NodeId, Progress>;
// Returns one line per member, such as "1: StateReplicate match=11 next=12\n".
std::string to_string(const ProgressMap& progress);

// Tracker holds the active configuration, each member's Progress and the votes of the current
// election. Owned by Core. Not thread-safe.
//
// Invariant: progress() has exactly the members of the configuration, with matching is_learner.
class Tracker {
 public:
  // `window` must be empty. It supplies the flow control limits for every member.
  explicit Tracker(const Inflights& window) : window_(window) {}

  const Configuration& config() const { return config_; }
  ProgressMap& progress() { return progress_; }
  const ProgressMap& progress() const { return progress_; }
  // Returns a new Progress with this tracker's flow control limits.
  Progress make_progress(Index match, Index next, bool learner) const {
    return Progress(match, next, window_, learner);
  }

  // Returns null if `id` is not a member.
  Progress* find(NodeId id);
  const Progress* find(NodeId id) const;
  // Replaces the configuration and the progress map. CHECK-fails if they are inconsistent.
  void install(Configuration config, ProgressMap progress);
  // Clears the votes and resets every member to probing at `last` + 1. The match index is `last`
  // for `self` and 0 for the others.
  void restart(NodeId self, Index last);

  // Returns the largest index that a quorum has acknowledged.
  Index committed() const;
  // Returns true if a quorum has been active since the last CheckQuorum round.
  bool quorum_active() const;
  // Returns true if the configuration has a single voter and is not joint.
  bool is_singleton() const {
    return config_.voters.incoming.size() == 1 && !config_.voters.joint();
  }

  void reset_votes() { votes_.clear(); }
  // Records a vote. Only the first response of each voter counts.
  void record_vote(NodeId id, bool granted) { votes_.emplace(id, granted); }
  bool has_vote_of(NodeId id) const { return votes_.contains(id); }
  VoteResult tally() const;

 private:
  Inflights window_;  // Always empty; copied into each new Progress.
  Configuration config_;
  ProgressMap progress_;
  std::map<NodeId, bool> votes_;
};

}  // namespace bookstore::raft
