#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/liveness.h"
#include "base/concurrency/worker_pool.h"
#include "base/random.h"
#include "order_executor/member/member.h"
#include "order_executor/server/recent_durations.h"
#include "order_executor/server/task_queue.h"
#include "order_executor/storage/log_file_watch.h"
#include "order_executor/transport/transport.h"

namespace bookstore::order_executor {

// A recent sample of the database's clock and free disk space.
struct DatabaseReading {
  base::WallMs database_ms = 0;  // the database's clock
  base::WallMs wall_ms = 0;      // the local wall clock at the same moment
  Disk::Space space = {};        // its data folder, if it is on this host
};

// One member of the order executor's Raft cluster, as used by the gRPC handlers. Runs a Member and
// provides its event loop, task queue and timers. One thread owns the replica and turns all queued
// tasks into one write with one sync. A second thread performs the writes, so that heartbeats and
// requests are served on a slow disk.
//
// The participants are inventory and payment. An order "needs attention" when an operator must
// retry or abort it, and is "retired" once its final state is durable in PostgreSQL.
//
// Thread-safe. Callbacks must not block or call stop(). They run on the node's thread, except
// during start() or if a request cannot be queued, when they run on the caller's.
class Node {
 public:
  using Outcome = Replica::Outcome;
  using Submitted = Replica::Submitted;
  using AdminResult = Replica::AdminResult;
  // An error status means that the outcome is unknown.
  using AdminDone = Replica::Done<AdminResult>;

  // The result of saving one snapshot.
  struct SnapshotReport {
    uint64_t index = 0;
    // `orders` counts unretired orders; `retired_ids` the retired ones still kept to detect
    // duplicates.
    size_t bytes = 0, orders = 0, retired_ids = 0;
    base::DurationMs encode_ms = 0;  // blocks the node's thread
    base::DurationMs write_ms = 0;   // on the snapshot thread
    absl::Status status;
  };

  // The result of a linearizable read of one order.
  struct Found {
    // empty if the order is unknown
    std::optional<OrderSummary> summary;
    uint64_t leader_term = 0;  // this member's term if it is the leader, otherwise 0
  };

  // This member's view of the cluster.
  struct ClusterView {
    struct MemberView {
      raft::NodeId id = raft::kNoNode;
      std::string address;
      bool learner = false;
      // Replication progress and liveness; complete only on the leader.
      uint64_t match_index = 0;
      // `active`: a message from it arrived in the last 500 ms. `snapshot`: it is being sent one.
      bool active = false, snapshot = false;
      uint32_t max_readable_format = 0;  // 0 if not reported yet
    };
    std::string name;
    std::vector<MemberView> members;
    raft::NodeId leader_id = raft::kNoNode;
    std::string leader_address;
    bool non_member = false;  // not added to a cluster yet
    bool changing = false;    // see Replica::is_changing_membership()
    raft::LogTail log_tail;
  };

  // The node's status, published after each iteration of the event loop.
  struct Status {
    raft::NodeId member = raft::kNoNode;
    Member::Status standing;
    uint32_t expected_voters = 0;
    bool may_project = true;  // false while the log is suspended or does not match the database
    uint64_t known_projected_index = 0;  // see Member::known_projected_index()
    std::shared_ptr<const ClusterView> cluster;
    uint64_t committed_index = 0;
    base::DurationMs leaderless_ms = 0;  // time since this member last saw a leader
    bool leader = false;
    uint64_t term = 0, last_index = 0, applied_index = 0;
    // Order counts. `retired_ids` are kept to detect duplicate Submits.
    uint64_t waiting = 0, executing = 0, needs_attention = 0, unretired = 0, retired_ids = 0;
    bool queue_full = false;
    // Totals of illegal log entries, orders taken from the queue and lost vector clock events.
    uint64_t illegal = 0, dispatched = 0, clocks_lost = 0;
    base::DurationMs recovery_ms = 0;  // duration of start()
    uint64_t log_batches = 0, log_entries = 0, log_bytes = 0, log_segments = 0;
    base::DurationMs log_write_ms = 0;  // longest write since the previous status
    // Medians of the recent log writes and of the recent commits of this member's database row.
    // While the disk is stalled, `sync_ms` is the age of the unfinished write.
    base::DurationMs sync_ms = 0, database_commit_ms = 0;
    // Messages for the operator if these are too long; the second only on the leader.
    std::string slow_disk, slow_database;
    uint64_t snapshots = 0, snapshots_failed = 0, snapshot_index = 0, snapshot_bytes = 0;
    base::DurationMs snapshot_encode_ms = 0;  // of the last snapshot
    uint64_t calls_failed = 0;                // failed calls to participants
    bool inventory_paused = false, payment_paused = false;
    // database clock minus local clock
    base::DurationMs database_offset_ms = 0;
    // `clock_skewed`: the offset exceeds 5 s. `fenced_off`: a participant has seen a newer term.
    bool disk_full = false, clock_skewed = false, fenced_off = false;
    uint32_t format = 0;         // data format that the cluster writes
    std::string format_version;  // an executor version that can read it
    std::string outdated;        // error message if this version cannot read it
    // The last state hash round and the members whose hash differed.
    StateHashCheck::Round hash_round;
    std::vector<StateHashCheck::Mismatch> mismatches;
    uint64_t mismatches_found = 0;
    std::string not_ready_reason;    // empty if a Submit would be accepted
    bool majority_lagging = false;   // see Replica::majority_is_lagging()
    std::string missing_dependency;  // why it could not execute orders as the leader, or empty
    // Empty if this member is a voter that knows a leader and keeps up with it, so that
    // another member may be stopped.
    std::string not_voting_reason = "this member is starting";
    std::string warning;  // a non-fatal problem for the operator
  };

  struct Config {
    Replica::Config replica;
    // Must outlive the node. Null for a single node that cannot add members.
    Transport* transport = nullptr;
    // See Member::Config.
    uint32_t expected_voters = 1;
    bool may_bootstrap = true;

    // Runs cluster_record::exchange(), with a deadline, on a thread of its own. If null, the node
    // uses no database, and its directory must be bootstrapped or the node be added by a leader.
    std::function<absl::StatusOr<cluster_record::Record>(const cluster_record::Request&)> database;
    base::DurationMs tick_ms = 50;
    // The callbacks run on the node's thread and may be null.
    std::function<void(const SnapshotReport&)> on_snapshot;
    // Called after each iteration of the event loop.
    std::function<void(const Status&)> on_status;
    // Receives the histories of orders that ended, are waiting or need attention, for storage.
    std::function<void(std::vector<OrderHistory>)> on_histories;
    // Maximum number of queued tasks. Further requests are rejected before anything is proposed.
    size_t queued_tasks_max = 4'096;
    // Below this much free space, new orders are rejected so that accepted orders can finish.
    uint64_t disk_reserve_bytes = 64 << 20;
  };

  // Receives applied state transitions, to be written to PostgreSQL (server/projector.h).
  using OnTransitions = std::function<void(const std::vector<Transition>&)>;
  // Called once if the log cannot accept more entries. The process must restart.
  using OnFatal = std::function<void(const std::string& reason)>;

  // `participants` and `clock` must outlive the node.
  Node(Config config, std::unique_ptr<Disk> disk, Participants& participants,
       const base::Clock& clock);
  // Calls stop().
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Recovers the log and starts the node's thread; call once. A single node without a database is
  // the leader when this returns. On becoming leader, a node first passes the current state of
  // every unretired order to `on_transitions`. Appends recovery warnings to `notes`. Returns an
  // error if the data directory is unreadable, corrupt or in an unsupported format.
  absl::Status start(OnTransitions on_transitions, OnFatal on_fatal,
                     std::vector<std::string>& notes);
  // Transfers leadership, waits up to 2 s (5 s on a slow disk) for pending entries, fails the
  // remaining requests and joins the threads, which waits for any disk write in progress. Later
  // requests are rejected. Idempotent.
  void stop();

  // Submits an order. An error status means that the order may or may not be in the log.
  void submit(Submit submit, Replica::Done<Submitted> done);
  // Reads an order linearizably. Returns UNAVAILABLE if the node is stopping, its task queue is
  // full or no majority responds within 1 s, and RESOURCE_EXHAUSTED if 10,000 reads are pending.
  void find(ids::OrderId id, const Replica::Done<Found>& done);
  // Operator commands (state_machine/admin_commands.h). `done` runs once the entry is durable and
  // applied, or with a rejection.
  void retry(ids::OrderId id, const AdminDone& done);
  void abort(ids::OrderId id, const AdminDone& done);
  void cancel(ids::OrderId id, const AdminDone& done);  // on behalf of the customer
  // Returns an order's details, or empty if the state machine does not have it.
  void describe(ids::OrderId id, const Replica::Done<std::optional<OrderDetail>>& done);
  // Reports that the terminal rows of these orders are durable in the database.
  void projected(std::vector<RetiredOrder> orders);

  // Reports why this process could not execute orders, or "" if it could. Every member must run the
  // same checks regardless of its role, or a shared outage would cause elections.
  void set_missing_dependency(std::string reason);

  // Supplies the clock and free space of a database to a node that has no Config::database.
  void on_database(DatabaseReading reading);

  // Returns the error of Member::check_peer(). Call after start().
  absl::Status check_peer(raft::NodeId from, const PeerMetadata& metadata) {
    return member_->check_peer(from, metadata);
  }
  void join(JoinRequest request, const Replica::Done<JoinResponse>& done);

  // Returns Replica::state_at_end_of_log().
  void read_log(const Replica::Done<OrderStateMachine>& done);

  // Delivers messages and metadata from a peer. Drops them if 16,384 tasks are queued.
  void deliver(raft::NodeId from, std::vector<RaftDriver::Content> messages, PeerMetadata metadata);
  // Changes the membership or transfers leadership. `address` is used only when adding a member.
  void change_cluster(ClusterChange change, raft::NodeId id, std::string address,
                      const AdminDone& done);
  // Applies `edit` to the queue settings. `done` receives the new settings, or empty if this member
  // is not the leader.
  void configure(std::function<void(Configure&)> edit,
                 const Replica::Done<std::optional<Configure>>& done);

  Status status() const;
  // Returns a message if the event loop hangs, so that status() is out of date, and otherwise "".
  std::string loop_failure() const { return loop_watch_.failure(); }
  // Returns the current cluster time (the clock stamped on log entries; clock/cluster_clock.h),
  // or empty unless this node is the leader and its clock is synchronised.
  std::optional<base::WallMs> time_ms() const;

 private:
  // Posts `task`, which must call `done`. Calls `done` with UNAVAILABLE if the queue is full or
  // closed.
  template <class Result>
  void post_request(const Replica::Done<Result>& done, TaskQueue::Task task);
  Replica& replica() const { return member_->replica(); }

  void run();
  void run_iteration();
  base::DurationMs wait_ms() const;
  void write_log();
  void written(const RaftStorage::Write& write, const absl::Status& status,
               base::DurationMs write_ms);
  void fail(const absl::Status& status);
  void dispatch_work(Replica::Work work);
  void call(const Replica::OutgoingBatch& batch);
  void save_snapshot();
  void on_saved(const SnapshotReport& report);

  // Ticks, peer messages and shutdown.
  bool is_single_node() const { return replica().driver().is_single_node(); }
  void tick();
  void drain();
  void check_drained();
  void refresh_cluster_view();
  void check_catch_up();

  // Member's requests to the database and to the peers.
  void step_member();
  void call_database(cluster_record::Request request);
  void apply_reading(const DatabaseReading& reading);
  void learn_addresses(const std::vector<cluster_record::MemberRow>& members);

  // node_status.cc
  void check_disk_space();
  std::string disk_full(const char* owner, const Disk::Space& space) const;
  void save_checkpoint();
  void publish();
  void report_write_times(Status& status) const;
  std::string not_ready_reason(const Member::Status& standing) const;
  std::string not_voting_reason(const Member::Status& standing) const;
  std::string no_leader_reason() const;
  std::string lag_reason() const;
  std::string warning() const;

  const Config config_;
  const std::unique_ptr<Disk> disk_;
  Participants& participants_;
  const base::Clock& clock_;
  base::SystemRandom random_;
  const std::shared_ptr<TaskQueue> task_queue_ = std::make_shared<TaskQueue>();
  OnTransitions on_transitions_;
  OnFatal on_fatal_;
  base::EventLoopWatch loop_watch_{"Raft"};
  std::thread thread_;
  base::WorkerPool log_writer_{"log", 1, 2};  // at most one log write and one clock checkpoint
  base::WorkerPool database_caller_{"database", 1, 1};
  std::thread snapshot_writer_;  // started and joined by the node's thread; last joined by stop()

  // Owned by the node's thread once it runs.
  std::unique_ptr<Member> member_;
  bool saving_snapshot_ = false, saving_checkpoint_ = false;
  LogFileWatch log_file_watch_;
  base::SteadyMs disk_due_ms_ = 0;  // time of the next disk space check
  Disk::Space database_space_;      // last reported value
  std::string disk_full_;           // reason for rejecting new orders; empty if there is space
  std::string missing_dependency_;
  uint64_t calls_failed_ = 0;
  base::DurationMs recovery_ms_ = 0;
  base::DurationMs log_write_ms_ = 0, apply_ms_ = 0;
  std::optional<base::SteadyMs> writing_since_ms_;  // start of the write on the writer thread
  RecentDurations log_writes_, database_commits_;
  uint64_t snapshots_ = 0, snapshots_failed_ = 0, snapshot_bytes_ = 0;
  base::DurationMs snapshot_encode_ms_ = 0;
  bool failed_ = false;
  base::SteadyMs tick_due_ms_ = 0, cluster_view_due_ms_ = 0;
  base::SteadyMs leader_seen_ms_ = 0;  // when a leader was last known
  raft::Term caught_up_term_ = 0;      // in which this follower reached the leader's commit index
  base::SteadyMs catch_up_due_ms_ = 0;
  std::shared_ptr<const ClusterView> cluster_;
  std::optional<std::promise<void>> drained_;  // set once shutdown has drained all requests

  mutable std::mutex status_mutex_;  // guards the fields below
  Status published_;
  std::optional<base::DurationMs> time_ahead_ms_;  // replicated minus steady time; see time_ms()
};

}  // namespace bookstore::order_executor
