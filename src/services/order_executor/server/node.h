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
#include "base/concurrency/worker_pool.h"
#include "base/random.h"
#include "order_executor/replication/replica.h"
#include "order_executor/server/task_queue.h"
#include "order_executor/transport/transport.h"

namespace bookstore::order_executor {

// What the database said of itself, a moment ago.
struct DatabaseReading {
  base::WallMs database_ms = 0;  // its clock
  base::WallMs wall_ms = 0;      // and ours at that moment
  Disk::Space space = {};        // where it keeps its data, if that is on this machine
};

// The threads, the inbox and the timers of a replica; the rules are the replica's. One thread owns
// it: what the inbox holds becomes one write with one sync. It writes in place; only who leads
// others has a thread that writes, so that a slow disk does not keep it from handing over.
// Everything public may be called from any thread; callbacks run on the node's thread and must not
// block.
class Node {
 public:
  using Outcome = Replica::Outcome;
  using Submitted = Replica::Submitted;
  using AdminAnswer = Replica::AdminAnswer;
  // An error status: nobody knows whether it was done.
  using AdminDone = Replica::Done<AdminAnswer>;

  // A snapshot of the machine, or what went wrong with one.
  struct SnapshotReport {
    uint64_t index = 0;
    size_t bytes = 0, orders = 0, finished_kept = 0;
    base::DurationMs encode_ms = 0;  // the node's thread did nothing else meanwhile
    base::DurationMs write_ms = 0;   // on a thread of its own
    absl::Status status;
  };

  // An order as this member can answer for it: whatever was answered anywhere before is in it.
  struct Found {
    std::optional<Known> known;
    uint64_t leader_term = 0;  // in which this member leads; 0: it does not
  };

  // Who belongs to the group, as this member knows it.
  struct GroupView {
    struct One {
      raft::NodeId id = raft::kNobody;
      std::string address;
      bool learner = false;
      // From a leader:
      uint64_t match_index = 0;
      bool active = false, snapshot = false;
      uint32_t reads = 0;  // the newest format that it does; 0: it has not said
    };
    std::string name;
    std::vector<One> members;
    raft::NodeId leader_id = raft::kNobody;
    std::string leader_address;
    bool outside = false;  // it has never heard of a group
  };

  // What the node says of itself.
  struct Status {
    raft::NodeId member = raft::kNobody;
    std::shared_ptr<const GroupView> group;
    uint64_t committed_index = 0;
    base::DurationMs vacant_ms = 0;  // how long nobody has led, as far as this member knows
    bool leader = false;
    uint64_t term = 0, last_index = 0, applied_index = 0;
    uint64_t waiting = 0, executing = 0, parked = 0, unretired = 0, finished_kept = 0;
    uint64_t illegal = 0, dispatched = 0, clocks_lost = 0;
    base::DurationMs recovery_ms = 0;  // from the log to leadership
    uint64_t log_batches = 0, log_entries = 0, log_bytes = 0, log_segments = 0;
    base::DurationMs log_write_ms = 0;  // the longest since the last status
    uint64_t snapshots = 0, snapshots_failed = 0, snapshot_index = 0, snapshot_bytes = 0;
    base::DurationMs snapshot_encode_ms = 0;  // of the last one
    uint64_t calls_failed = 0;                // to participants
    bool inventory_paused = false, payment_paused = false;
    base::DurationMs database_offset_ms = 0;
    bool disk_full = false, clock_skewed = false, fenced_off = false;
    uint32_t format = 0;         // what the group writes (format_version.h)
    std::string format_version;  // one that reads it
    std::string outdated;        // this one cannot, and says what to do
    // The last comparison of states, and who was found to have another one.
    StateCheck::Question states;
    std::vector<StateCheck::Difference> differences;
    uint64_t differences_found = 0;
    std::string not_ready_reason;  // empty: would accept a Submit
    std::string warning;           // it works, but a person should know
  };

  struct Config {
    Replica::Config replica;
    // Outlives the node. Null: it is alone and stays so.
    Peers* peers = nullptr;
    // An empty directory is that of a member to be: it waits until a group takes it in.
    bool joins = false;
    base::DurationMs tick_ms = 50;
    // All of them on the node's thread; each may be null.
    std::function<void(const SnapshotReport&)> on_snapshot;
    // After each turn.
    std::function<void(const Status&)> on_status;
    // Events of orders that ended, wait or were parked, to be stored.
    std::function<void(std::vector<OrderHistory>)> on_histories;
    // Submissions that wait for the disk; beyond, they are refused before anything is proposed.
    size_t inbox_max = 4'096;
    // Less free space than this is left to what was accepted before: new orders are refused.
    uint64_t disk_reserve_bytes = 64 << 20;
  };

  // Projects what the log did; see projector.h. Called on the node's thread.
  using OnTransitions = std::function<void(const std::vector<Transition>&)>;
  // The log can take no more entries: the process must restart.
  using OnFatal = std::function<void(const std::string& reason)>;

  // `participants` outlives the node; `disk` is the node's alone.
  Node(Config config, std::unique_ptr<Disk> disk, Participants& participants,
       const base::Clock& clock);
  // stop()
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Reads the log and starts the thread; the only member of a group leads then. Whoever begins to
  // lead first gives every order that is not retired to `on_transitions`, as it is now. `notes`
  // gets what recovery has to say.
  absl::Status start(OnTransitions on_transitions, OnFatal on_fatal,
                     std::vector<std::string>& notes);
  // Hands leadership over, finishes and answers what was asked before; later calls are refused.
  // Idempotent.
  void stop();

  // An error status: the log failed, nobody knows whether the order is in it.
  void submit(Submit submit, Replica::Done<Submitted> done);
  // UNAVAILABLE when the node is stopping or overloaded, or no majority answers.
  void find(base::OrderId id, Replica::Done<Found> done);
  // What an operator asks (admin_commands.h); done once the entry is durable and applied.
  void retry(base::OrderId id, AdminDone done);
  void abort(base::OrderId id, AdminDone done);
  void cancel(base::OrderId id, AdminDone done);  // what its customer asks
  // Empty: unknown to the machine.
  void describe(base::OrderId id, Replica::Done<std::optional<OrderDetail>> done);
  // The terminal rows of these orders are durable.
  void projected(std::vector<RetiredOrder> orders);
  void on_database(DatabaseReading reading);

  // What a peer sent, and what it told of itself. Dropped when too much waits.
  void deliver(raft::NodeId from, std::vector<Member::Content> letters, Tidings tidings);
  // What an operator asks about the group; `address` of one that is added.
  void change_group(GroupChange change, raft::NodeId id, std::string address, AdminDone done);
  // The queue's settings as `edit` changes them, now; empty: this member does not lead.
  void configure(std::function<void(Configure&)> edit,
                 Replica::Done<std::optional<Configure>> done);

  Status status() const;
  // Replicated time now, for others to reckon by. Empty while this node does not lead or does not
  // know yet what has passed.
  std::optional<base::WallMs> time_ms() const;

 private:
  // Posts `task`, which answers through `done`; or says that it cannot.
  template <class Answer>
  void ask(const Replica::Done<Answer>& done, Inbox::Task task);
  void run();
  void turn();
  base::DurationMs wait_ms() const;
  void write_log();
  void written(const GroupLog::Write& write, const absl::Status& status, base::SteadyMs begun_ms);
  void fail(const absl::Status& status);
  void carry_out(Replica::Work work);
  void call(Replica::OutgoingList list);
  void save_snapshot();
  void on_saved(const SnapshotReport& report);

  // node_cluster.cc
  bool alone() const { return replica_->member().alone(); }
  // Nobody waits for the ticks of who leads itself alone. The last one of a group that others have
  // left must first be elected.
  bool ticks() const { return !alone() || !replica_->leading(); }
  void tick();
  void write_aside();
  void leave();
  void look_at_group();

  // node_status.cc
  void look_at_disk();
  std::string disk_full(const char* whose, const Disk::Space& space) const;
  void leave_time_mark();
  void publish();
  std::string not_ready_reason() const;
  std::string no_leader_reason() const;
  std::string warning() const;

  const Config config_;
  const std::unique_ptr<Disk> disk_;
  Participants& participants_;
  const base::Clock& clock_;
  base::SystemRandom random_;
  const std::shared_ptr<Inbox> inbox_ = std::make_shared<Inbox>();
  OnTransitions on_transitions_;
  OnFatal on_fatal_;
  std::thread thread_;
  base::WorkerPool log_writer_{"log", 1, 1};  // its thread is made when others are led
  std::thread snapshot_writer_;  // started and joined by the node's thread, at last by stop()

  // Owned by the node's thread once it runs.
  std::unique_ptr<Replica> replica_;
  base::SteadyMs disk_due_ms_ = 0;  // when the disk is looked at again
  Disk::Space database_space_;      // as last heard
  std::string disk_full_;           // why no new order is taken
  uint64_t calls_failed_ = 0;
  base::DurationMs recovery_ms_ = 0;
  base::DurationMs log_write_ms_ = 0, apply_ms_ = 0;
  std::optional<base::SteadyMs> writing_since_ms_;  // on the log's thread
  uint64_t snapshots_ = 0, snapshots_failed_ = 0, snapshot_bytes_ = 0;
  base::DurationMs snapshot_encode_ms_ = 0;
  bool failed_ = false;
  base::SteadyMs tick_due_ms_ = 0, group_due_ms_ = 0;
  base::SteadyMs led_ms_ = 0;  // when somebody last did
  std::shared_ptr<const GroupView> group_;
  std::optional<std::promise<void>> left_;  // kept when nobody waits for this leader any more

  mutable std::mutex status_mutex_;  // guards what follows
  Status published_;
  std::optional<base::DurationMs> time_ahead_ms_;  // of the steady clock; empty: not to be told
};

}  // namespace bookstore::order_executor
