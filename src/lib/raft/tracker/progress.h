#pragma once

#include <cstdint>
#include <string>

#include "raft/tracker/inflights.h"
#include "raft/types.h"

namespace bookstore::raft {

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

}  // namespace bookstore::raft
