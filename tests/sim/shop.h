#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "order_executor/member/member.h"
#include "tests/fakes/order_executor/fake_participants.h"
#include "tests/fakes/order_executor/in_memory_cluster_database.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/sim/dispatch_checker.h"
#include "tests/sim/simulation.h"

namespace bookstore::sim {

// The wall-clock time at simulated time zero.
inline constexpr base::WallMs kShopStartTimeMs = 1'790'000'000'000;

// The faults from kTruncatedWal on violate Raft's assumptions; see shop_damage.cc.
enum class ShopFault : uint8_t {
  kPowerLoss,
  kPartition,
  kPause,
  kSlowDisk,
  kAllDisksSlow,
  kStalledDisks,
  kSlowCalls,
  kLeaderTransfer,
  kParticipantDown,
  kDatabaseDown,
  kTruncatedWal,
  kOldImage,
  kWipedDisk,
  kClone,
  kForeignMember,
  kForeignDirectory,
};
inline constexpr const char* kShopFaultNames[] = {"power loss",
                                                  "partition",
                                                  "pause",
                                                  "slow disk",
                                                  "all disks slow",
                                                  "stalled disks",
                                                  "slow calls",
                                                  "leadership transfer",
                                                  "participant down",
                                                  "database unreachable",
                                                  "truncated WAL",
                                                  "old disk image",
                                                  "wiped disk",
                                                  "cloned member",
                                                  "foreign member",
                                                  "foreign directory"};
static_assert(std::size(kShopFaultNames) <= kFaults, "Outcome::faults counts them");

// Deterministic simulation of order execution (`./bookstore sim --shop`) on a cluster of production
// Members, which start from empty disks.
//
// Shoppers submit orders, retry and cancel; duplicates of their Submits arrive late. Operators
// retry or abort orders, and begin a new cluster if checkout closes. Inventory and payment run the
// production logic, the provider loses requests and responses, and a simulated database stores the
// order rows and the cluster record.
//
// The invariants of docs/protocol.md are checked after every step. After healing, every accepted
// order must finish or need attention, and all nodes must reach the same state. Some seeds then
// check liveness on slow disks (shop_disks.cc). The same seed always gives the same trace. Not
// thread-safe.
class ShopSimulation {
 public:
  // Faults are injected for the first `fault_us` of simulated time. If `keep_text` is true, the
  // trace is kept as text.
  ShopSimulation(uint64_t seed, uint64_t fault_us, bool keep_text);

  // Runs until the system is quiescent or an invariant is violated. Call it once.
  Outcome run();
  const std::string& trace_text() const { return trace_.text(); }

 private:
  using Database = order_executor::InMemoryClusterDatabase;
  using Member = order_executor::Member;
  using Replica = order_executor::Replica;
  using SimulatedDisk = order_executor::SimulatedDisk;
  using Transition = order_executor::Transition;

  // The state of a running executor process.
  struct Process {
    std::unique_ptr<Member> member;  // Null while the node is down.
    uint64_t started_us = 0;
    uint64_t paused_until_us = 0;
    std::map<raft::NodeId, raft::NodeId> routes;  // The address of each member id.
    std::map<ids::OrderId, Transition> unprojected;
    bool projecting = false;
    bool has_replaced_log = false;
    std::unique_ptr<const order_executor::RaftStorage::Write> write;  // In flight.
    raft::SnapshotPtr save;

    // For the invariants.
    std::string reason;  // The last one in the trace.
    std::optional<DispatchChecker> dispatch_checker;
    uint64_t compared_us = 0;      // The time of its last read of the order rows.
    uint64_t projected_index = 0;  // As last read from the database.
    std::map<raft::NodeId, uint64_t> peer_incarnations;  // The newest that it has accepted.
    std::vector<raft::NodeId> learners;                  // While it is the leader.
  };
  // A host with a data directory. The members have the addresses 1 to `size_`, which equal their
  // ids. The next address is the intruder's: a clone, or a member of a foreign cluster.
  struct Node : Process {
    Replica& replica() const { return member->replica(); }
    const raft::Core& core() const { return replica().driver().node().core(); }

    raft::NodeId id = 0;
    raft::NodeId address = 0;
    bool foreign = false;
    std::unique_ptr<SimulatedDisk> disk;      // Null if there is no intruder.
    std::unique_ptr<SimulatedDisk> own_disk;  // Set while `disk` is a foreign directory.
    std::unique_ptr<base::SeededRandom> random;
    uint64_t incarnation = 0;  // Events of earlier incarnations are dropped.
    bool has_started = false;
    bool kept_down = false;  // start() does nothing.
    // A sync takes about `slow_sync_us` until `slow_disk_until_us`, and none ends during a stall.
    uint64_t slow_sync_us = 0, slow_disk_until_us = 0, stalled_until_us = 0;
    uint64_t slow_calls_until_us = 0;
    uint64_t no_database_until_us = 0;
    uint64_t term = 0;  // The last term in which it was leader.
    uint32_t max_writable_format =
        order_executor::kFormat;  // Lower on a node that runs an older version.

    // A member is damaged until it is an active voter that has caught up.
    bool damaged = true;
    bool single_member = false;  // The configuration in its log has no other member.
    uint64_t applied_index = 0;  // The highest that it has applied.
    uint64_t needed_index = 0;   // It must not be active with a shorter log.
    bool must_report_loss = false;
  };
  // A copy of a data directory, and the progress of its member at that time.
  struct Image {
    std::unique_ptr<SimulatedDisk> disk;
    uint64_t incarnation = 0, last_index = 0;
    bool single_member = false;
  };
  struct Event {
    uint64_t at_us;
    uint64_t sequence;
    std::function<void()> action;
    bool operator>(const Event& other) const {
      return std::tie(at_us, sequence) > std::tie(other.at_us, other.sequence);
    }
  };
  struct Row {
    orders::State state;
    uint64_t index = 0;
  };
  // The randomised configuration, derived from the seed. It enables only a subset of the fault
  // kinds, because a kind that is always enabled masks the bugs that occur only without it.
  struct Conditions {
    std::vector<ShopFault> faults;
    uint64_t fault_every_us = 0;
    uint64_t shopper_every_us = 0;
    uint64_t burst_percent = 0;  // Share of arrivals that are a burst of orders.
    uint64_t lost_percent = 0;   // Loss rate of calls, responses and provider requests.
    uint64_t snapshot_every = 0;
    bool damages_many = false;  // More than one member may be damaged at a time.
    order_executor::Configure queue;
  };
  // The last result that an order's shopper received.
  enum class ShopperResult : uint8_t { kNone, kAccepted, kRejected, kCanceled };
  struct Purchase {
    order_executor::Submit submit;  // Has the latest accept_before.
    ShopperResult result = ShopperResult::kNone;
    uint64_t accepted_in = UINT64_MAX;  // The lowest term whose leader acknowledged it.
    uint64_t created_us = 0;
    uint64_t left_submitting_us = UINT64_MAX;  // When its row left the state `submitting`.
    std::optional<Row> latest = {};            // Its newest transition, which the row follows.
    bool replayed = false;  // A log may have lost its entries, so they may be executed again.
  };
  // A call to a participant. It ends with its response or at its deadline.
  struct PendingCall {
    Node* node;
    uint64_t incarnation;
    Replica::OutgoingBatch batch;
    bool ended = false;
  };
  using PendingCallPtr = std::shared_ptr<PendingCall>;
  using Results = std::vector<order_executor::ClockedResult>;
  class LossyProvider;

  // Schedules `action` to run after `delay_us`.
  void schedule(uint64_t delay_us, std::function<void()> action);
  // Schedules an action on a node. It is dropped if the node crashes first, and postponed while the
  // node is paused.
  void schedule(Node& node, uint64_t delay_us, std::function<void()> action);
  bool chance(uint64_t percent) { return !healed_ && random_.below(100) < percent; }
  uint64_t random_up_to(uint64_t max_us) { return random_.below(max_us) + 1; }
  base::SteadyMs now_ms() const { return static_cast<base::SteadyMs>(now_us_ / 1'000); }
  base::WallMs wall_ms() const { return kShopStartTimeMs + now_ms(); }
  Node& intruder() { return nodes_.at(size_ + 1); }
  Node& random_member() { return nodes_.at(1 + random_.below(size_)); }
  cluster_record::OrderRow& row_of(const ids::OrderId& id) { return database_.orders.at(id).row; }
  static Conditions draw(base::Random& random);

  Member::Config config_of(const Node& node) const;
  void start(Node& node);
  void stop(Node& node);
  void tick(Node& node);
  // Runs one iteration of a node's event loop, dispatches its output and checks the invariants.
  void run_iteration(Node& node);
  void dispatch_work(Node& node, Replica::Work work);
  void replace_log(Node& node);
  void inject_fault();
  void heal();
  // Runs events until `done` returns true, which is evaluated once per tick. Returns false after
  // `timeout_us` or a violation.
  bool run_until(uint64_t timeout_us, const std::function<bool()>& done);
  void run_until_quiescent();

  // shop_disks.cc
  void write(Node& node);
  uint64_t write_duration_us(const Node& node);
  void finish_write(Node& node);
  void slow_down_disks(uint64_t sync_us, uint64_t until_us);
  void stall_disks(uint64_t until_us);
  void check_liveness_on_slow_disks();
  void expect_progress(const char* condition, uint64_t timeout_us, uint64_t new_terms_max);

  // shop_membership.cc
  void check_restarts_after_changes();
  void check_restart_after_addition(Node& voter, Node& added);
  void request_change(Node& leader, order_executor::ClusterChange change, Node& member);

  // shop_network.cc
  // Runs `action` at `to` after a network delay, unless the message is lost.
  void transmit(const Node& from, Node& to, std::function<void()> action);
  void send(Node& node, order_executor::RaftDriver::PeerMessage message);
  void send_join(Node& node, const order_executor::JoinRequest& request);

  // shop_database.cc
  void exchange(Node& node, cluster_record::Request request);
  cluster_record::Record execute(const cluster_record::Request& request, uint64_t started_us);
  void on_record(Node& node, const cluster_record::Record& record);
  void queue_projection(Node& node, const Transition& transition);
  void project(Node& node);
  bool write_row(const ids::OrderId& id, orders::State state, const std::string& reason,
                 uint64_t index);
  void watch_checkout();
  void fence_cluster(const std::string& reason);
  void begin_new_cluster();

  // shop_damage.cc
  void inject_damage(ShopFault fault, Node& node);
  bool begin_damage(ShopFault fault, Node& node);
  void expect_detection(Node& node);
  void truncate_wal(Node& node);
  void restore_image_later(Node& node, uint64_t delay_us);
  void restore_image(Node& node, Image image);
  void wipe(Node& node);
  void start_clone(Node& original);
  void start_foreign_member(raft::NodeId id);
  void start_intruder(raft::NodeId id, std::unique_ptr<SimulatedDisk> disk, bool foreign);
  void mount_foreign_directory(Node& node);
  void on_start_failed(Node& node, const absl::Status& status);
  void check_standing(Node& node);
  bool is_recovered_voter(const Node& node) const;

  // shop_clients.cc
  void generate_orders();
  ids::OrderId create_order(const char* card_token);
  void submit(const ids::OrderId& id);
  void deliver(const ids::OrderId& id, bool records_result);
  void on_submit_result(uint64_t term, const order_executor::Submit& order,
                        const Replica::Submitted& result, bool records_result);
  void extend_deadline(const ids::OrderId& id);
  void cancel(const ids::OrderId& id);
  void run_operator();
  void administer(Replica::Planner plan, const ids::OrderId& id);
  Node& pick_node();  // Usually returns the leader, otherwise a random node.

  // shop_calls.cc
  void call(Node& node, Replica::OutgoingBatch batch);
  bool rejects_cluster(const PendingCallPtr& pending);
  void arrive(const PendingCallPtr& pending);
  void pay(const PendingCallPtr& pending);
  uint64_t start_provider_job(const order_executor::FakeParticipants::PaymentCall& call,
                              const payment::ProviderTask& task);
  void reply(const PendingCallPtr& pending, Results results);
  void end(const PendingCallPtr& pending, const absl::StatusOr<Results>& results);

  // shop_invariants.cc
  void check_invariants(Node& node);
  void check_agreement(const Node& node);
  void check_new_leader(Node& node, const std::vector<order_executor::Transition>& unretired);
  void check_accepted_orders(const Node& leader);
  void check_promotions(Node& node);
  void check_transition(const Node& node, const Transition& transition);
  void check_dispatch_order(Node& node, const std::vector<order_executor::Transition>& transitions);
  void check_call(const Node& node, const order_executor::OutgoingCall& call);
  void check_fencing(const order_executor::OutgoingCall& call, uint64_t newest_fence,
                     const Results& results);
  void check_order(const ids::OrderId& id, orders::State state, const std::string& reason);
  // Describes the first unfinished item, or returns an empty string if the system is quiescent.
  std::string unfinished() const;
  void check_final_state();
  void report_violation(const std::string& violation);

  base::SeededRandom random_;
  const Conditions conditions_;
  const uint64_t fault_us_;
  Trace trace_;
  order_executor::FakeParticipants participants_;
  Database database_;
  Database foreign_database_;
  raft::NodeId size_ = 0;
  std::map<raft::NodeId, Node> nodes_;  // By address.
  std::set<raft::NodeId> partitioned_;
  uint64_t down_until_us_[2] = {};  // Indexed by Participant.
  uint64_t newest_fence_[2] = {};   // The highest fence that each participant has received.
  std::map<std::string, uint64_t> provider_jobs_;  // The end time of each running provider job.
  std::vector<Event> events_;                      // A heap with the earliest event first.
  uint64_t sequence_ = 0;
  uint64_t now_us_ = 0;
  bool healed_ = false;
  std::map<ids::OrderId, Purchase> purchases_;
  std::map<uint64_t, uint64_t> states_;  // State hashes by applied index.
  uint64_t admin_requests_ = 0;
  uint64_t newest_leader_term_ = 0;
  base::DurationMs cluster_time_ahead_ms_ = 0;  // Of the wall clock.

  // True once a copy of a directory is in use that is too recent for the database to detect. A
  // leader may then lack committed entries, so the history may fork.
  bool may_fork_ = false;
  bool needs_operator_ = false;     // More members were damaged than the cluster must tolerate.
  bool checking_liveness_ = false;  // All damage is repaired, so elections need no operator.
  bool has_been_damaged_ = false;
  bool recovering_ = false;
  uint64_t closed_since_us_ = UINT64_MAX;
  Outcome outcome_;
};

}  // namespace bookstore::sim
