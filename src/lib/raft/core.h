#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/random.h"
#include "raft/log/log.h"
#include "raft/log_repair.h"
#include "raft/membership/changer.h"
#include "raft/options.h"
#include "raft/read_queue.h"
#include "raft/ready.h"
#include "raft/tracker.h"

namespace bookstore::raft {

// Result of stepping a message. Values other than kOk are not internal errors: the input was
// rejected, and the caller reports that to its client.
enum class StepResult : uint8_t {
  kOk,
  // No leader is known, forwarding is disabled, the leader was removed or is transferring
  // leadership, or max_uncommitted_bytes would be exceeded.
  kProposalDropped,
  // The change is invalid, another change is unapplied, or the configuration is joint. An empty
  // entry was appended in its place.
  kConfChangeRejected,
  kReadDropped,   // No leader is known, or max_pending_reads is reached.
  kLocalMessage,  // A storage message whose sender is not kAppendThread or kApplyThread.
  kUnknownPeer,   // A response from a node outside the configuration.
  kMalformed,     // No correct peer can have sent it; see is_malformed() in raft/message.h.
  // The leader's message proves that this node lost entries that it acknowledged, or committed
  // different ones. The log is unchanged. The node must be replaced by an empty one.
  kLogInconsistent,
  // The sender acts as the leader of a term that has another leader, so some member has lost its
  // vote. The message was dropped, and a leader has stepped down.
  kSecondLeader,
};

// Core is the Raft state machine: it consumes messages and ticks and produces messages and state
// changes. It implements Ongaro and Ousterhout 2014 ("the paper") with the extensions of Ongaro's
// thesis. Applications use Node, which wraps Core and batches its output into Ready.
//
// Not thread-safe. The implementation is split by topic:
//   core.cc         terms, roles, sending            §5.1
//   election.cc     votes, PreVote, CheckQuorum      §5.2, §5.4.1, thesis §6.2, §9.6
//   follower.cc     appends, heartbeats, snapshots   §5.3, §7
//   leader.cc       proposals, replication, commit   §5.3, §5.4.2, thesis §3.10, §10.2
//   membership.cc   configuration changes            §6, thesis §4
//   reads.cc        ReadIndex                        thesis §6.4
//   repair.cc       recovery from a corrupt log      docs/adr/0025
class Core {
 public:
  // Restores the state from `storage` and starts as a follower. `storage` and `random` must outlive
  // this object. CHECK-fails if `options` is invalid.
  Core(const Options& options, const Storage& storage, base::Random& random);

  // These implement the Node methods of the same names; see node.h.
  StepResult step(Message&& message);
  void tick();
  void campaign();
  void set_election_ticks(int ticks);
  void report_unreachable(NodeId peer);
  void report_snapshot(NodeId peer, bool delivered);
  ConfState apply_conf_change(const ConfChange& change);

  // Records that entries up to `index` were applied. `entry_bytes` and `payload_bytes` are their
  // total size with and without the per-entry overhead.
  void applied_to(Index index, uint64_t entry_bytes, uint64_t payload_bytes);
  // Records that the snapshot at `index` was persisted and applied.
  void applied_snapshot(Index index);
  void set_election_timeout(int ticks) { election_timeout_ = ticks; }

  NodeId id() const { return options_.id; }
  const Options& options() const { return options_; }
  Term term() const { return term_; }
  Role role() const { return role_; }
  // Returns the known leader, or kNoNode.
  NodeId lead() const { return lead_; }
  // Returns the target of the leader transfer in progress, or kNoNode.
  NodeId transferee() const { return transferee_; }
  SoftState soft_state() const { return {lead_, role_}; }
  HardState hard_state() const { return {term_, vote_, log_.committed()}; }
  const Log& log() const { return log_; }
  Log& log() { return log_; }
  const Tracker& tracker() const { return tracker_; }
  // Non-empty while this node may have lost entries that it acknowledged (raft/log_repair.h).
  const std::optional<LogRepair>& log_repair() const { return log_repair_; }

  // Output, drained by Node. `messages` may be sent immediately. `after_append` holds votes and
  // append responses, which may be sent only once the hard state and all entries appended so far
  // are durable.
  std::vector<Message> messages;
  std::vector<Message> after_append;
  std::vector<ReadState> read_states;

 private:
  enum class Election : uint8_t { kPreVote, kVote, kTransfer };

  // core.cc
  void send(Message&& message);
  bool handle_term(const Message& message);
  bool handle_higher_term(const Message& message);
  void handle_lower_term(const Message& message);
  StepResult step_role(Message& message);
  void reset(Term term);
  void become_follower(Term term, NodeId lead);
  void become_pre_candidate();
  void become_candidate();
  void become_leader();
  void reset_randomized_election_timeout();

  // election.cc
  void maybe_campaign(Election election);
  void start_election(Election election);
  bool promotable() const;
  bool in_lease() const;
  void commit_from_vote_message(const Message& message);
  void handle_vote_request(const Message& message);
  StepResult step_candidate(Message& message);
  void handle_vote_resp(const Message& message);
  void tick_follower();
  void tick_leader();
  void check_quorum();

  // follower.cc
  StepResult step_follower(Message& message);
  StepResult forward_to_leader(Message& message, StepResult result_if_no_leader);
  StepResult handle_leader_message(const Message& message);
  bool proves_log_inconsistent(const Message& message) const;
  void forget_leader();
  void handle_append(const Message& message);
  void handle_heartbeat(const Message& message);
  void handle_snapshot(const Message& message);
  bool restore(const SnapshotPtr& snapshot);
  void handle_storage_append_resp(const Message& message);

  // repair.cc
  bool is_repairing() const { return log_repair_.has_value(); }
  void send_repair_request(NodeId peer);
  void broadcast_repair_request();
  void handle_repair_request(const Message& message);
  void handle_repair_resp(const Message& message);
  void maybe_finish_repair();

  // leader.cc
  StepResult step_leader(Message& message);
  StepResult propose(std::vector<Entry>& entries);
  bool append_as_leader(std::vector<Entry>& entries);
  void handle_append_resp(const Message& message, Progress& peer);
  void handle_rejection(const Message& message, Progress& peer);
  void handle_acknowledgement(const Message& message, Progress& peer);
  void handle_heartbeat_resp(const Message& message, Progress& peer);
  void handle_transfer(NodeId to, const Progress& peer);
  void send_timeout_now(NodeId to);
  void send_append(NodeId to) { maybe_send_append(to, true); }
  bool maybe_send_append(NodeId to, bool even_if_empty);
  bool maybe_send_snapshot(NodeId to, Progress& peer);
  void broadcast_append();
  void send_heartbeat(NodeId to, uint64_t read_round);
  void broadcast_heartbeat(uint64_t read_round);
  bool maybe_commit();
  bool increase_uncommitted_size(uint64_t bytes);

  // membership.cc
  std::string validate_conf_change(const ConfChange& change) const;
  ConfState switch_to_config(ChangedConfiguration to);
  void maybe_leave_joint();

  // reads.cc
  StepResult handle_read_request(Message& message);
  void start_read(const Message& message);
  void respond_to_read(NodeId from, const Payload& context, Index index);
  void release_deferred_reads();
  bool committed_in_current_term() const;

  Options options_;
  base::Random& random_;
  Log log_;
  Tracker tracker_;

  // Invariant: term_ never decreases; vote_ is set at most once per term (paper fig. 2).
  Term term_ = 0;
  NodeId vote_ = kNoNode;
  Role role_ = Role::kFollower;
  // Invariant: lead_ is id() on a leader and kNoNode on a candidate.
  NodeId lead_ = kNoNode;
  // Target of the leader transfer in progress, if any. Proposals are dropped while it is set.
  NodeId transferee_ = kNoNode;

  // Leader only. At most one configuration change may be unapplied, so none is accepted until this
  // index is applied. A new leader sets it to its last index, because any inherited entry may be a
  // change (thesis §4.1 and its 2015 correction).
  Index pending_conf_index_ = 0;
  // Leader only. Payload bytes proposed but not yet applied. May underestimate, never
  // overestimates.
  uint64_t uncommitted_bytes_ = 0;

  // Ticks since the last message from the leader (on a follower) or since the last CheckQuorum
  // round (on a leader).
  int election_elapsed_ = 0;
  int heartbeat_elapsed_ = 0;
  int election_timeout_ = 0;  // In ticks; randomized again by every reset().

  // Invariant: while set, this node neither grants votes nor campaigns.
  std::optional<LogRepair> log_repair_;

  ReadQueue reads_;
  // Reads received before this leader committed an entry of its term (thesis §6.4, step 1).
  std::vector<Message> deferred_reads_;
};

}  // namespace bookstore::raft
