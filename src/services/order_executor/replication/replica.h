#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "order_executor/clock/cluster_clock.h"
#include "order_executor/coordinator/order_clocks.h"
#include "order_executor/coordinator/participants.h"
#include "order_executor/replication/membership.h"
#include "order_executor/replication/raft_driver.h"
#include "order_executor/replication/state_hash_check.h"
#include "order_executor/state_machine/admin_commands.h"
#include "order_executor/transport/peer_metadata.h"

namespace bookstore::order_executor {

// A log entry that the state machine has applied, with the result.
struct Committed {
  uint64_t index = 0;
  Entry entry;
  ApplyResult applied;
};

// One replica of the order executor: a RaftDriver, the order state machine, the requests that wait
// for log entries and, on the leader, the two-phase commit coordinator. The owner (Node, or the
// simulator) supplies the clock, disk, network and participants (inventory and payment):
//
//   inputs such as submit() and on_reply()    queue proposals
//   step()                                    appends the queued proposals as one batch
//   take_work()                               returns calls and messages that can be sent now
//   next_write(), write(), written()          syncs once, applies entries and runs callbacks
//   take_work()                               returns the resulting state transitions
//
// A leader starts coordinating once it has applied an entry of its own term, with a coordinator
// rebuilt from the applied state, and stops when it loses leadership. It is "fenced off" once a
// participant reports having seen a newer term. To "project" a transition is to write it to
// PostgreSQL; an order is "retired" once its final state is projected. A "format" is a version of
// the entry and snapshot encoding (state_machine/format_version.h).
//
// Not thread-safe, except that write() and save() may run on other threads. Callbacks run inside
// this class's methods. All `now_ms` parameters are steady-clock time.
class Replica final : private StateMachine {
 public:
  struct Config {
    RaftDriver::Config driver = {.raft = {.id = 1}};
    TwoPhaseCommit::Config two_phase_commit;
    std::optional<Configure> queue;  // the leader proposes these settings if they differ
    std::string boot;                // boot id; see ClusterClock
    // The cluster's format is not raised above this while this member belongs to it. A value below
    // kFormat keeps a rollback to an older version possible.
    uint32_t max_writable_format = kFormat;
    std::string version;  // this executor's version, reported to members that are too old

    // If true, the replica starts suspended, and as the leader waits for permit_orders().
    bool needs_permission = false;
  };

  // The result of submit(). kDuplicate: the order was accepted earlier. kExpired: its deadline,
  // Submit::accept_before_ms, has passed. Only Node returns kClosed.
  enum class Outcome {
    kAccepted,
    kDuplicate,
    kNotLeader,
    kQueueFull,
    kExpired,
    kDiskFull,
    kClosed
  };
  struct Submitted {
    Outcome outcome = Outcome::kNotLeader;
    OrderSummary summary;  // kAccepted, kDuplicate
    std::string clock;     // vector clock after the reply's send event; kAccepted only
  };
  struct AdminResult {
    enum class Outcome { kDone, kRejected, kUnknownOrder, kNotLeader };
    Outcome outcome = Outcome::kNotLeader;
    Rejection rejection;   // unless kDone
    OrderSummary summary;  // the order's current state; kDone and kRejected only
  };
  // A callback that runs exactly once, possibly before the call returns. An error status means that
  // the outcome is unknown.
  template <class Result>
  using Done = std::function<void(absl::StatusOr<Result>)>;

  // Recovers a replica from `disk`, which must be bootstrapped (storage/bootstrap.h) or belong to a
  // member that will join a cluster. A single node is the leader when this returns, unless it
  // starts suspended. Appends recovery warnings for the operator to `notes`.
  static absl::StatusOr<std::unique_ptr<Replica>> start(Disk& disk, const Config& config,
                                                        base::Random& random, base::SteadyMs now_ms,
                                                        std::vector<std::string>& notes);

  // A suspended replica sends and receives no messages, serves no reads and is never the leader.
  void suspend(base::SteadyMs now_ms);

  // Ends a suspension, if any, and calls RaftDriver::set_election_floor().
  void resume(raft::EntryId election_floor, base::SteadyMs now_ms);

  // Permits or forbids accepting and executing orders in the current term.
  void permit_orders(bool permitted, base::SteadyMs now_ms);

  // Sets the index of the cluster's first snapshot. An order that was begun before it comes from a
  // replaced cluster, which may have decided COMMIT, so an operator cannot abort it.
  void set_first_index(raft::Index index) { first_index_ = index; }
  void halt(const absl::Status& reason) { driver_->halt(reason); }

  // Proposes an order. If `disk_full` is true, orders that are not already known are rejected.
  void submit(Submit submit, bool disk_full, Done<Submitted> done, base::SteadyMs now_ms);
  // Plans an operator command (state_machine/admin_commands.h). administer() proposes the resulting
  // command.
  using Planner = Plan (*)(const OrderStateMachine&, const ids::OrderId&);
  void administer(Planner plan, const ids::OrderId& id, const Done<AdminResult>& done);
  std::optional<OrderDetail> describe(const ids::OrderId& id, base::SteadyMs now_ms) const;

  // Delivers the result of a call from take_work(), exactly once. `coordinator` is the value that
  // came with the call. An error status means that the call's effect is unknown.
  void on_reply(const BatchRequest& send, uint64_t coordinator,
                const absl::StatusOr<std::vector<ClockedResult>>& reply, base::SteadyMs now_ms);
  // Reports that the terminal rows of these orders are durable in the database.
  void on_projected(const std::vector<RetiredOrder>& orders);
  void on_database_time(base::WallMs database_ms, base::WallMs wall_ms, base::SteadyMs now_ms);

  // Cluster inputs. tick() advances the election and heartbeat timers. For each delivery from a
  // peer, call receive_metadata() first and then receive() per message.
  void tick(base::SteadyMs now_ms);
  void receive_metadata(raft::NodeId from, const PeerMetadata& metadata, base::SteadyMs now_ms);
  raft::StepResult receive(raft::NodeId from, RaftDriver::Content content, base::SteadyMs now_ms);
  // Returns the metadata to send with every message. It includes the time only on a leader whose
  // clock is synchronised.
  PeerMetadata peer_metadata(base::SteadyMs now_ms) const;
  void unreachable(raft::NodeId peer) { driver_->report_unreachable(peer); }

  // Runs `done` once the state machine reflects every response that any member sent before this
  // call (ReadIndex, Raft thesis §6.4). Fails with Unavailable if no leader is known or after 1 s,
  // and with ResourceExhausted if 10,000 reads are pending.
  void read(std::function<void(const absl::Status&)> done, base::SteadyMs now_ms);
  // Changes the membership or transfers leadership. `done` runs when the change would survive a
  // restart (docs/protocol.md G13) or the transfer has started. A leader that is to be removed
  // transfers leadership and returns kNotLeader. Returns true if a membership change has begun.
  bool change_cluster(ClusterChange change, raft::NodeId id, Done<AdminResult> done,
                      base::SteadyMs now_ms);
  // Applies `edit` to the queue settings and replicates them. `done` receives the new settings, or
  // empty if this member is not the leader.
  void configure(const std::function<void(Configure&)>& edit,
                 const Done<std::optional<Configure>>& done);
  // Starts a leader transfer to the best voter, for example before shutdown.
  void step_down(base::SteadyMs now_ms);
  // Completes all pending requests at shutdown. Those already in the log get an unknown outcome.
  void abandon();
  // Returns true if any entry appended by this member has not been applied yet.
  bool has_pending_entries() const { return !waiting_.empty() || !membership_changes_.empty(); }
  // Returns true if a message from `peer` arrived in the last 500 ms.
  bool is_active(raft::NodeId peer, base::SteadyMs now_ms) const;
  // Returns true if the leader finds that `member` does not store entries in time (rule G14).
  bool is_lagging(raft::NodeId member) const;
  // Returns true on a leader that cannot commit, because too many voters lag.
  bool majority_is_lagging() const;
  // Returns true while the configuration may have a change that is not reported as done yet.
  bool is_changing_membership() const { return !membership_changes_.empty(); }
  // Reports whether this process has the dependencies that a leader needs. A leader without them
  // transfers leadership to a healthy voter that has had them for 8 s meanwhile (rule G15).
  void set_can_execute(bool can_execute) { can_execute_ = can_execute; }

  void step(base::SteadyMs now_ms);
  // Returns the time at which step() must run next if no other event occurs.
  base::SteadyMs wake_at_ms() const;

  struct OutgoingBatch {
    BatchRequest request;
    OutgoingCall call;
    uint64_t coordinator = 0;  // id of the coordinator instance that made the call
  };
  struct Work {
    std::vector<OutgoingBatch> calls;
    std::vector<RaftDriver::PeerMessage> messages;
    // Set by a new leader: the current state of every unretired order, so that transitions which
    // the previous leader did not project are projected now.
    std::vector<Transition> unretired;
    std::vector<Transition> transitions;  // in log order
    std::vector<OrderHistory> histories;  // of orders that ended, are waiting or need attention
  };
  Work take_work();
  // Makes the histories of all orders available to take_work(). Call before shutdown.
  void flush_histories();

  std::unique_ptr<const RaftStorage::Write> next_write() { return driver_->next_write(); }
  absl::Status write(const RaftStorage::Write& write) { return driver_->write(write); }
  void written(const RaftStorage::Write& write, const absl::Status& status, base::SteadyMs now_ms);

  raft::SnapshotPtr next_save() { return driver_->next_save(); }
  absl::Status save(const raft::Snapshot& snapshot) { return driver_->save(snapshot); }
  void saved(const raft::SnapshotPtr& snapshot, const absl::Status& status) {
    driver_->saved(snapshot, status);
  }

  // Returns true if this member is healthy, is coordinating and has not been fenced off by a
  // participant.
  bool leading() const {
    return health().ok() && leader_state_ && !leader_state_->two_phase_commit.fenced_off();
  }
  // Returns true if this member is the Raft leader, whether or not it is coordinating.
  bool is_leader() const { return !suspended_ && driver_->leader_term().has_value(); }
  bool orders_permitted() const { return !config_.needs_permission || permitted_term_ == term(); }
  bool suspended() const { return suspended_; }

  // Returns true if this member has a coordinator, even if it has been fenced off.
  bool coordinates() const { return leader_state_.has_value(); }
  bool fenced_off() const { return leader_state_ && leader_state_->two_phase_commit.fenced_off(); }
  bool paused(Participant participant) const {
    return leader_state_ && leader_state_->two_phase_commit.paused(participant);
  }
  uint64_t term() const { return driver_->node().core().term(); }
  // Returns the number of orders that need attention; 0 unless coordinating.
  uint64_t needs_attention() const { return leader_state_ ? leader_state_->needs_attention : 0; }
  uint64_t clocks_lost() const { return leader_state_ ? leader_state_->clocks.lost() : 0; }
  const OrderStateMachine& state_machine() const { return state_machine_; }

  // Returns a copy of the state with the rest of the log applied, although it may be uncommitted.
  OrderStateMachine state_at_end_of_log() const;
  // Returns an error message if this version cannot read the cluster's format, in which case the
  // member does not participate. Empty otherwise.
  const std::string& outdated() const { return outdated_; }
  // Returns the format that the cluster writes, or 0 if this member has applied nothing yet.
  uint32_t format() const;
  // Returns the newest format that `member` has reported it can read, or 0 if it has not reported
  // one.
  uint32_t max_readable_format(raft::NodeId member) const;
  const StateHashCheck& hash_check() const { return hash_check_; }
  // Returns the members whose state hash last differed from the majority's. mismatches_found()
  // counts all such detections.
  const std::map<raft::NodeId, StateHashCheck::Mismatch>& mismatches() const { return mismatches_; }
  uint64_t mismatches_found() const { return mismatches_found_; }
  // Returns true if this member's own state diverged. health() then fails, and the next start must
  // discard the state.
  bool state_diverged() const { return state_diverged_; }
  const RaftDriver& driver() const { return *driver_; }
  // Returns the clock checkpoint to store next to the log, once per change.
  std::optional<ClusterClock::Checkpoint> take_checkpoint();
  // Retries allocating the log's spare segment; call when disk space may be available again.
  void try_reserve() { driver_->try_reserve(); }
  const ClusterClock& time() const { return time_; }
  // After an error, nothing is written until the process restarts.
  const absl::Status& health() const { return driver_->health(); }

 private:
  // Receives the applied entry, or null if the proposal was never appended.
  using OnApplied = Done<const Committed*>;
  struct Proposal {
    Command command;
    OnApplied done;  // null for the replica's own proposals
  };
  struct Waiting {
    raft::EntryId entry_id;
    OnApplied done;
  };
  // Waits for the entry of a change, and then for an empty entry after it.
  struct MembershipChange {
    raft::EntryId entry_id;
    Done<AdminResult> done;
    bool applied = false;
  };
  // Waits until a majority of the remaining voters has stored the empty entry `probe`.
  struct Removal {
    raft::NodeId member = raft::kNoNode;
    raft::EntryId probe;
    int ticks = 0;
    Done<AdminResult> done;
  };
  // Leader-only state. Recreated for each term, and within a term when the leader accepts entries
  // again after a failed leader transfer or a full disk.
  struct LeaderState {
    uint64_t term;
    uint64_t coordinator;  // id of this coordinator instance
    TwoPhaseCommit two_phase_commit;
    OrderClocks clocks;
    uint64_t needs_attention = 0;
    bool format_upgrade_proposed = false;  // a format upgrade has been proposed
  };

  struct Read {
    std::function<void(const absl::Status&)> done;
    base::SteadyMs deadline_ms = 0;
  };
  struct Formats {
    uint32_t max_readable_format = 0, max_writable_format = 0;
  };

  Replica(const Config& config, base::Random& random)
      : config_(config),
        suspended_(config.needs_permission),
        incarnation_(random.next()),
        coordinators_(incarnation_),
        hash_check_(config.driver.raft.id) {}

  // StateMachine
  void apply(raft::Index index, std::string_view bytes) override;
  std::string encode() const override { return state_machine_.encode(); }
  bool restore(std::string_view bytes) override;
  absl::Status apply_error() const override { return unreadable_; }

  void elect_single_node(base::SteadyMs now_ms);
  base::SteadyMs append_due_ms() const;
  void append(base::SteadyMs now_ms);
  // Runs callbacks and updates the leader state. Call after anything that may have applied entries
  // or changed the role.
  void process_applied(base::SteadyMs now_ms);
  void complete_proposal(const Committed& committed);
  void fail_lost_proposals(raft::Index until);
  absl::StatusOr<Submitted> submit_result(const Committed& committed);
  AdminResult reject(const ids::OrderId& id, const Rejection& rejection) const;

  // replica_membership.cc
  void complete_reads();
  void respond_with_known_order(const ids::OrderId& id, Done<Submitted> done,
                                base::SteadyMs now_ms);
  bool is_healthy(raft::NodeId member, base::SteadyMs now_ms) const;
  void transfer_if_unable_to_execute(base::SteadyMs now_ms);
  bool begin_change(const raft::ConfChange& change, Done<AdminResult> done);
  void continue_removal(base::SteadyMs now_ms);
  void complete_membership_changes();
  void promote(base::SteadyMs now_ms);
  bool propose(const raft::ConfChange& change);

  // replica_consistency.cc
  void start_hash_round(base::SteadyMs now_ms);
  void evaluate_hash_round();
  void raise_format(base::SteadyMs now_ms);

  // replica_leader.cc
  void become_coordinator(uint64_t term, base::SteadyMs now_ms);
  void step_coordinator(base::SteadyMs now_ms);
  void call(const BatchRequest& send);
  void add_clock(Command& command);
  void on_leader_applied(Committed& committed);

  const Config config_;
  bool suspended_;
  uint64_t permitted_term_ = 0;
  std::unique_ptr<RaftDriver> driver_;
  OrderStateMachine state_machine_;
  absl::Status unreadable_;          // set by an entry or snapshot from a newer version
  std::vector<Committed> applied_;   // since the last process_applied(); only if needed
  std::vector<Proposal> proposals_;  // for the next append
  std::deque<Waiting> waiting_;      // this member's unapplied entries, by index
  raft::Index first_index_ = 0;
  std::optional<LeaderState> leader_state_;
  uint64_t led_term_ = 0;  // last term led, and the number of coordinators started in it
  uint64_t coordinators_in_term_ = 0;

  const uint64_t incarnation_;  // distinguishes this process's reads from those before a restart
  uint64_t coordinators_;  // id of the last coordinator; differs from those of a replaced Replica
  uint64_t reads_started_ = 0;
  std::map<uint64_t, Read> reads_;
  std::deque<MembershipChange> membership_changes_;
  std::optional<Removal> removal_;
  raft::Index last_conf_change_index_ = 0;  // index of the last change that this leader proposed
  std::map<raft::NodeId, base::SteadyMs> last_received_ms_;
  std::map<raft::NodeId, Formats> formats_;
  std::set<raft::NodeId> repairing_peers_;
  std::vector<raft::NodeId> reported_lagging_;  // by the leader
  bool can_execute_ = true;
  std::map<raft::NodeId, bool> peer_can_execute_;
  // Since when each voter could have executed orders while this leader could not.
  std::map<raft::NodeId, base::SteadyMs> successor_since_ms_;
  std::string outdated_;
  StateHashCheck hash_check_;
  base::SteadyMs hash_round_due_ms_ = 0;
  std::map<raft::NodeId, StateHashCheck::Mismatch> mismatches_;
  uint64_t mismatches_found_ = 0;
  bool state_diverged_ = false;
  ClusterClock time_;
  std::optional<ClusterClock::Checkpoint> checkpoint_;  // the last one stored next to the log
  base::SteadyMs wake_at_ms_ = 0;
  // steady time of the last append
  base::SteadyMs appended_ms_ = INT64_MIN / 2;
  Work work_;
};

}  // namespace bookstore::order_executor
