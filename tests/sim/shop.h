#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "order_executor/replication/replica.h"
#include "tests/fakes/order_executor/fake_participants.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/sim/dispatch_checker.h"
#include "tests/sim/simulation.h"

namespace bookstore::sim {

// The wall-clock time at simulated time zero.
inline constexpr base::WallMs kShopStartTimeMs = 1'790'000'000'000;

// Deterministic simulation of order execution (`./bookstore sim --shop`) on a cluster of production
// Replicas.
//
// Shoppers submit orders, retry and cancel; duplicates of their Submits arrive late. Operators
// retry or abort orders. Inventory and payment run the production logic, the provider loses
// requests and responses, and a simulated database stores the order rows. The faults are power
// loss, pauses, partitions, slow disks, slow calls, leader transfers and participant outages.
//
// The invariants of docs/protocol.md are checked after every step. After healing, every accepted
// order must finish or need attention, and all nodes must reach the same state. The same seed
// always gives the same trace. Not thread-safe.
class ShopSimulation {
 public:
  // Faults are injected for the first `fault_us` of simulated time. If `keep_text` is true, the
  // trace is kept as text.
  ShopSimulation(uint64_t seed, uint64_t fault_us, bool keep_text);

  // Runs until the system is quiescent or an invariant is violated. Call it once.
  Outcome run();
  const std::string& trace_text() const { return trace_.text(); }

 private:
  using Replica = order_executor::Replica;
  struct Node {
    raft::NodeId id = 0;
    std::unique_ptr<order_executor::SimulatedDisk> disk;
    std::unique_ptr<base::SeededRandom> random;
    std::unique_ptr<Replica> replica;  // Null while the node is down.
    uint64_t incarnation = 0;          // Events of earlier incarnations are dropped.
    uint64_t paused_until_us = 0;
    uint64_t slow_disk_until_us = 0;
    uint64_t slow_calls_until_us = 0;
    uint64_t term = 0;  // The last term in which it was leader.
    uint32_t max_writable_format =
        order_executor::kFormat;  // Lower on a node that runs an older version.
    std::optional<DispatchChecker> dispatch_checker;
    std::unique_ptr<const order_executor::RaftStorage::Write> write;  // In flight.
    raft::SnapshotPtr save;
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
  enum class ShopFault : uint8_t {
    kPowerLoss,
    kPartition,
    kPause,
    kSlowDisk,
    kSlowCalls,
    kLeaderTransfer,
    kParticipantDown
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
    order_executor::Configure queue;
  };
  // The last result that an order's shopper received.
  enum class ShopperResult : uint8_t { kNone, kAccepted, kRejected, kCanceled };
  struct Purchase {
    order_executor::Submit submit;  // Has the latest accept_before.
    ShopperResult result = ShopperResult::kNone;
    uint64_t accepted_in = UINT64_MAX;  // The lowest term whose leader acknowledged it.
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
  static Conditions draw(base::Random& random);

  void start(Node& node);
  void stop(Node& node);
  void tick(Node& node);
  void report_database_time(Node& node);
  // Runs one iteration of a node's event loop, dispatches its output and checks the invariants.
  void run_iteration(Node& node);
  void dispatch_work(Node& node, Replica::Work work);
  void write(Node& node);
  void project(Node& node, const order_executor::Transition& transition);
  void inject_fault();
  void heal();

  // shop_clients.cc
  void generate_orders();
  void create_order();
  void submit(const base::OrderId& id);
  void deliver(const base::OrderId& id);
  void on_submit_result(uint64_t term, const order_executor::Submit& order,
                        const Replica::Submitted& result);
  void cancel(const base::OrderId& id);
  void run_operator();
  void administer(Replica::Planner plan, const base::OrderId& id);
  Node& pick_node();  // Usually returns the leader, otherwise a random node.

  // shop_calls.cc
  void call(Node& node, Replica::OutgoingBatch batch);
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
  void check_dispatch_order(Node& node, const std::vector<order_executor::Transition>& transitions);
  void check_call(const Node& node, const order_executor::OutgoingCall& call);
  void check_fencing(const order_executor::OutgoingCall& call, uint64_t newest_fence,
                     const Results& results);
  void check_order(const base::OrderId& id, orders::State state, const std::string& reason);
  // Describes the first unfinished item, or returns an empty string if the system is quiescent.
  std::string unfinished() const;
  void check_final_state();
  void report_violation(const std::string& violation);

  base::SeededRandom random_;
  const Conditions conditions_;
  const uint64_t fault_us_;
  Trace trace_;
  order_executor::FakeParticipants participants_;
  std::map<raft::NodeId, Node> nodes_;
  std::set<raft::NodeId> partitioned_;
  uint64_t down_until_us_[2] = {};  // Indexed by Participant.
  uint64_t newest_fence_[2] = {};   // The highest fence that each participant has received.
  std::map<std::string, uint64_t> provider_jobs_;  // The end time of each running provider job.
  std::vector<Event> events_;                      // A heap with the earliest event first.
  uint64_t sequence_ = 0;
  uint64_t now_us_ = 0;
  bool healed_ = false;
  uint64_t next_check_us_ = 0;  // The time of the next quiescence check.
  std::map<base::OrderId, Purchase> purchases_;
  std::map<base::OrderId, Row> rows_;
  std::map<uint64_t, uint64_t> states_;  // State hashes by applied index.
  uint64_t admin_requests_ = 0;
  Outcome outcome_;
};

}  // namespace bookstore::sim
