#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "raft/membership/configuration.h"
#include "raft/types.h"

namespace bookstore::raft {

// Inflights is the flow control window of unacknowledged append messages to one follower (thesis
// §10.2.1). It limits the number of messages and, unless `max_bytes` is 0, their size. The last
// message added may exceed the byte limit. Not thread-safe.
class Inflights {
 public:
  Inflights(size_t max_messages, uint64_t max_bytes)
      : max_messages_(max_messages), max_bytes_(max_bytes) {}

  // Records a message whose last entry is `last`. Requires !full().
  void add(Index last, uint64_t bytes);
  // Removes the messages whose entries are all at or below the acknowledged `index`.
  void free_up_to(Index index);
  void clear();

  bool full() const {
    return messages_.size() >= max_messages_ || (max_bytes_ != 0 && bytes_ >= max_bytes_);
  }
  size_t count() const { return messages_.size(); }
  uint64_t bytes() const { return bytes_; }

 private:
  struct InFlight {
    Index last;
    uint64_t bytes;
  };
  size_t max_messages_;
  uint64_t max_bytes_;
  std::deque<InFlight> messages_;  // Invariant: `last` strictly ascending.
  uint64_t bytes_ = 0;             // Invariant: the sum of the bytes in messages_.
};

// Replication state of a follower.
// - kProbe: the last matching index is unknown, so the leader sends one append at a time.
// - kReplicate: the leader pipelines appends without waiting for acknowledgements.
// - kSnapshot: the follower needs compacted entries, and a snapshot is being sent.
enum class ProgressState : uint8_t { kProbe, kReplicate, kSnapshot };
const char* to_string(ProgressState state);

// Progress is the leader's view of one follower (nextIndex and matchIndex, Raft paper §5.3). Not
// thread-safe. Invariants:
// - match < next (CHECKed after each change). In kReplicate, the entries in between are in flight.
// - become_snapshot() sets next to pending_snapshot + 1.
class Progress {
 public:
  Progress(Index match, Index next, const Inflights& window, bool learner);

  Index match() const { return match_; }
  Index next() const { return next_; }
  ProgressState state() const { return state_; }
  // Returns the index of the snapshot being sent, or 0.
  Index pending_snapshot() const { return pending_snapshot_; }
  const Inflights& inflights() const { return inflights_; }

  bool is_learner = false;
  // True if the follower has responded since the last CheckQuorum round.
  bool recently_active = false;

  void become_probe();
  void become_replicate();
  void become_snapshot(Index snapshot);

  // Records an append of `entry_count` entries with `bytes` of payload, starting at next().
  // CHECK-fails in kSnapshot.
  void sent_entries(size_t entry_count, uint64_t bytes);
  // Returns true if sending `commit` now could advance the follower's commit index.
  bool can_bump_commit(Index commit) const;
  void sent_commit(Index commit) { sent_commit_ = commit; }

  // Records that the follower's log matches up to `index`. Returns false if match() did not
  // advance.
  bool update(Index index);
  // Lowers next() after the follower rejected the append whose previous index was `rejected`.
  // `hint` is the highest index at which the logs may match. Returns false if the rejection is
  // stale.
  bool decrease(Index rejected, Index hint);
  // Resets match() to 0 and probes from `hint`, because the follower's log was corrupt.
  void reset_for_repair(Index hint);
  void free_inflights(Index index) { inflights_.free_up_to(index); }

  // Returns true if no append may be sent now.
  bool paused() const { return state_ == ProgressState::kSnapshot || append_paused_; }
  void pause_appends() { append_paused_ = true; }
  void resume_appends() { append_paused_ = false; }
  void snapshot_failed() { pending_snapshot_ = 0; }

  // Example: "StateReplicate match=14 next=18 paused inflight=3[full]"
  std::string to_string() const;

 private:
  void enter(ProgressState state);
  void check() const;

  Index match_;
  Index next_;
  // Highest commit index in flight to the follower. Lowered with next_ when messages are presumed
  // lost.
  Index sent_commit_ = 0;
  Index pending_snapshot_ = 0;
  ProgressState state_ = ProgressState::kProbe;
  // Set after a probe or when the window is full. A heartbeat response or an acknowledgement clears
  // it, so a lost message cannot stall replication permanently.
  bool append_paused_ = false;
  Inflights inflights_;
};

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
