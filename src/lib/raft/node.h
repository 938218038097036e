#pragma once

#include <vector>

#include "raft/core.h"

namespace bookstore::raft {

// Node is one member of a Raft cluster, without disk, network or clock; it corresponds to RawNode
// in etcd-io/raft. The application feeds it ticks, messages and proposals, and processes each Ready
// in the order given in raft/ready.h.
//
// Not thread-safe.
class Node {
 public:
  // `storage` and `random` must outlive the node. Only the writes requested by ready() may change
  // the log and hard state in `storage`. CHECK-fails if `options` is invalid.
  Node(const Options& options, const Storage& storage, base::Random& random);

  // Advances the logical clock by one tick.
  void tick() { core_.tick(); }
  // Changes Options::election_ticks, which must stay above heartbeat_ticks. A new value draws a new
  // randomized timeout; the elapsed ticks are kept. Must not be used with lease reads.
  void set_election_ticks(int ticks) { core_.set_election_ticks(ticks); }
  // Starts an election, unless the node is already the leader or is not eligible.
  void campaign() { core_.campaign(); }
  // Proposes one entry. A follower forwards it to the leader. Returns kOk, which does not guarantee
  // that the entry will be committed, or kProposalDropped (StepResult, raft/core.h).
  [[nodiscard]] StepResult propose(std::string_view data);
  // Proposes a batch, which must not be empty. The leader assigns terms and indexes.
  [[nodiscard]] StepResult propose(std::vector<Entry> entries);
  // Proposes a configuration change. It takes effect in apply_conf_change(). A leader returns
  // kConfChangeRejected if the change is invalid or an earlier one is unfinished.
  [[nodiscard]] StepResult propose_conf_change(const ConfChange& change,
                                               EntryKind kind = EntryKind::kConfChangeV2);
  // Requests a linearizable read. Once the read index is confirmed, `context` is returned in this
  // node's Ready::read_states. Returns kReadDropped without a leader or at max_pending_reads. The
  // request may also be lost after kOk, so the caller needs a timeout.
  [[nodiscard]] StepResult read_index(std::string_view context);
  // Processes a message from a peer or, with asynchronous writes, from a local storage thread.
  [[nodiscard]] StepResult step(Message message);

  // Starts a leader transfer to `to` (Ongaro's thesis §3.10). It is aborted after an election
  // timeout, and ignored if `to` is a learner or not a member.
  void transfer_leadership(NodeId to);
  // Makes a follower forget its leader so that it can vote immediately. Ignored with lease reads.
  void forget_leader();
  // Reports that a message could not be sent to `peer`. The leader goes back to probing it.
  void report_unreachable(NodeId peer) { core_.report_unreachable(peer); }
  // Reports the outcome of a snapshot transfer. Replication to `peer` is paused until this call or
  // an acknowledgement.
  void report_snapshot(NodeId peer, bool delivered) { core_.report_snapshot(peer, delivered); }
  // Applies a committed configuration change. Call it once for each such entry, and store the
  // result in the next snapshot. To reject a change, pass it with its node ids set to 0.
  // CHECK-fails unless can_apply(change).
  ConfState apply_conf_change(const ConfChange& change) { return core_.apply_conf_change(change); }
  // Returns false if `change` is invalid in the current configuration. A correct leader never
  // commits such a change.
  bool can_apply(const ConfChange& change) const;

  // Returns true if ready() would return any work.
  bool has_ready() const;
  // Moves all pending work into `*ready`; each item is returned only once. Overwrites the previous
  // contents but keeps the vectors' capacity, so reusing one Ready avoids allocations. With
  // synchronous writes, CHECK-fails if advance() has not been called for the previous Ready.
  void ready(Ready* ready);
  Ready ready();
  // Reports that the last Ready has been persisted and applied. Must not be called with
  // asynchronous writes.
  void advance();

  // Overrides the randomized election timeout until the next reset. For deterministic tests.
  void set_election_timeout(int ticks) { core_.set_election_timeout(ticks); }
  const Core& core() const { return core_; }

 private:
  // Committed entries may be applied before they are durable locally, because a quorum has them.
  // This is disabled with asynchronous writes, where the state machine could be ahead of the log
  // after a crash.
  bool apply_unstable() const { return !core_.options().asynchronous_writes; }
  void accept(const Ready& ready);
  Message storage_append(const Ready& ready, std::vector<Message> responses) const;
  Message storage_append_resp(const Ready& ready) const;
  bool needs_storage_append_resp(const Ready& ready) const;
  Message storage_apply(const Ready& ready) const;

  Core core_;
  SoftState soft_state_;  // As of the last Ready.
  HardState hard_state_;

  // Work deferred to advance() with synchronous writes. Invariant: advancing_ is true between
  // ready() and advance().
  bool advancing_ = false;
  std::vector<Message> steps_on_advance_;
  Index applied_on_advance_ = 0;
  uint64_t applied_entry_bytes_ = 0;
  uint64_t applied_payload_bytes_ = 0;
};

}  // namespace bookstore::raft
