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
#include "tests/sim/simulation.h"
#include "tests/sim/turns.h"

namespace bookstore::sim {

inline constexpr base::WallMs kShopOpens = 1'790'000'000'000;

// The second world: a group of executors that sells. Shoppers submit orders, cancel some and hear
// an answer or nothing; others send the same bytes again, late. Operators decide about parked
// orders. Inventory and payment execute over the product's logic, a provider loses requests and
// answers, a database keeps the orders' rows; the executors are the product's own Replica. Machines
// lose power or stand still, networks split, calls come late. After every step the rules of
// docs/protocol.md hold; when all is well again every accepted order comes to its end, at every
// member the same. One seed gives one trace.
class Shop {
 public:
  Shop(uint64_t seed, uint64_t fault_us, bool keep_text);

  Outcome run();
  const std::string& trace_text() const { return trace_.text(); }

 private:
  using Replica = order_executor::Replica;
  struct Node {
    raft::NodeId id = 0;
    std::unique_ptr<order_executor::SimulatedDisk> disk;
    std::unique_ptr<base::SeededRandom> random;
    std::unique_ptr<Replica> replica;  // null: down
    uint64_t life = 0;                 // events of an earlier one are stale
    uint64_t paused_until_us = 0;      // the process stands still
    uint64_t slow_disk_until_us = 0;
    uint64_t slow_calls_until_us = 0;
    uint64_t term = 0;                             // last seen leading
    uint32_t agrees_to = order_executor::kFormat;  // less: an older version
    std::optional<Turns> turns;
    std::unique_ptr<const order_executor::GroupLog::Write> write;  // under way
    raft::SnapshotPtr save;
  };
  struct Event {
    uint64_t at_us;
    uint64_t sequence;
    std::function<void()> happen;
    bool operator>(const Event& other) const {
      return std::tie(at_us, sequence) > std::tie(other.at_us, other.sequence);
    }
  };
  struct Row {
    orders::State state;
    uint64_t index = 0;
  };
  enum class Strike : uint8_t {
    kPowerLoss,
    kCutOff,
    kPause,
    kSlowDisk,
    kSlowCalls,
    kHandOver,
    kParticipantAway
  };
  // What a seed decides before anything happens. A kind of fault that is always there hides what
  // happens only without it.
  struct Conditions {
    std::vector<Strike> strikes;
    uint64_t strike_every_us = 0;
    uint64_t shopper_every_us = 0;
    uint64_t sale_percent = 0;  // of the shoppers who come with a crowd
    uint64_t lost_percent = 0;  // of calls, answers and the provider's requests
    uint64_t snapshot_every = 0;
    order_executor::Configure queue;
  };
  // What the shopper of an order was told last.
  enum class Told : uint8_t { kNothing, kAccepted, kRefused, kCanceled };
  struct Purchase {
    order_executor::Submit submit;  // with the newest accept_before
    Told told = Told::kNothing;
    uint64_t accepted_in = UINT64_MAX;  // the lowest term whose leader said so
  };
  // A call to a participant, until it is answered or its deadline has passed.
  struct Asked {
    Node* node;
    uint64_t life;
    Replica::OutgoingList list;
    bool ended = false;
  };
  using AskedPtr = std::shared_ptr<Asked>;
  using Answers = std::vector<order_executor::ClockedAnswer>;
  class ProviderLine;

  void at(uint64_t delay_us, std::function<void()> happen);
  // Dropped when the node has died meanwhile; later when it stands still.
  void at(Node& node, uint64_t delay_us, std::function<void()> happen);
  bool chance(uint64_t percent) { return !healed_ && random_.below(100) < percent; }
  uint64_t within(uint64_t most_us) { return random_.below(most_us) + 1; }
  base::SteadyMs now_ms() const { return static_cast<base::SteadyMs>(now_us_ / 1'000); }
  static Conditions draw(base::Random& random);

  void start(Node& node);
  void stop(Node& node);
  void tick(Node& node);
  void hear_database(Node& node);
  // One turn of a node's loop: what happened to it becomes an append, and leaves its work.
  void turn(Node& node);
  void carry_out(Node& node, Replica::Work work);
  void write(Node& node);
  void project(Node& node, const order_executor::Transition& transition);
  void strike();
  void heal();

  // shop_people.cc
  void shop();
  void buy();
  void submit(const base::OrderId& id);
  void deliver(const base::OrderId& id);
  void hear(uint64_t term, const order_executor::Submit& order, const Replica::Submitted& answer);
  void cancel(const base::OrderId& id);
  void operate();
  void administer(Replica::Planner plan, const base::OrderId& id);
  Node& somebody();  // who leads, mostly

  // shop_calls.cc
  void call(Node& node, Replica::OutgoingList list);
  void arrive(const AskedPtr& asked);
  void pay(const AskedPtr& asked);
  uint64_t converse(const order_executor::FakeParticipants::PaymentCall& call,
                    const payment::Task& task);
  void reply(const AskedPtr& asked, Answers answers);
  void end(const AskedPtr& asked, const absl::StatusOr<Answers>& answers);

  // shop_invariants.cc
  void judge(Node& node);
  void judge_agreement(const Node& node);
  void judge_new_leader(Node& node, const std::vector<order_executor::Transition>& unretired);
  void judge_turns(Node& node, const std::vector<order_executor::Transition>& transitions);
  void judge_call(const Node& node, const order_executor::OutgoingCall& call);
  void judge_answers(const order_executor::OutgoingCall& call, uint64_t newest_fence,
                     const Answers& answers);
  void judge_order(const base::OrderId& id, orders::State state, const std::string& reason);
  // Empty, or what is still to come to its end.
  std::string unfinished() const;
  void judge_end();
  void violated(const std::string& what);

  base::SeededRandom random_;
  const Conditions conditions_;
  const uint64_t fault_us_;
  Trace trace_;
  order_executor::FakeParticipants participants_;
  std::map<raft::NodeId, Node> nodes_;
  std::set<raft::NodeId> cut_off_;
  uint64_t away_until_us_[2] = {};                 // by Participant
  uint64_t newest_fence_[2] = {};                  // that was obeyed
  std::map<std::string, uint64_t> conversations_;  // with the provider, until when
  std::vector<Event> events_;                      // a heap, the next one first
  uint64_t sequence_ = 0;
  uint64_t now_us_ = 0;
  bool healed_ = false;
  uint64_t look_at_us_ = 0;  // whether all is at rest
  std::map<base::OrderId, Purchase> purchases_;
  std::map<base::OrderId, Row> rows_;
  std::map<uint64_t, uint64_t> states_;  // their hashes, by the last entry applied
  uint64_t administered_ = 0;
  Outcome outcome_;
};

}  // namespace bookstore::sim
