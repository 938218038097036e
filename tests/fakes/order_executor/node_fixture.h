#pragma once

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "order_executor/server/node.h"
#include "order_executor/storage/bootstrap.h"
#include "order_executor/storage/snapshot_store.h"
#include "raft/codec.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

// Fixture for tests of Node (one member of the order executor), with in-memory participants, a
// simulated disk and an adjustable clock.

namespace bookstore::order_executor {

using causality::VectorClock;

inline constexpr auto kWaitTimeout = std::chrono::seconds(20);

// Stubs of the two-phase commit participants (inventory and payment) that respond synchronously on
// the caller's thread. Every call succeeds, except that payment votes no for the card token
// "declined". Thread-safe.
class InstantParticipants final : public Participants {
 public:
  void call(const OutgoingCall& call, Done done) override {
    if (unavailable_.load()) return done(absl::UnavailableError("participant unavailable"));
    std::vector<ClockedResult> results;
    for (const OutgoingOrder& order : call.orders) {
      auto clock = VectorClock::decode(order.clock);
      EXPECT_TRUE(clock.has_value());
      const bool payment = call.participant == Participant::kPayment;
      EXPECT_TRUE(clock->tick(payment ? "payment" : "inventory"));
      results.push_back({{order.id, state_of(call, order), "card_declined"}, clock->encode()});
    }
    last_fence_ = call.fence;
    done(std::move(results));
  }
  // While enabled, these make every call fail with Unavailable, return kStaleFence (a newer leader
  // exists) and return kProtocolViolation, respectively.
  void set_unavailable(bool unavailable) { unavailable_ = unavailable; }
  void set_fenced(bool fenced) { fenced_ = fenced; }
  void set_protocol_violation(bool enabled) { protocol_violation_ = enabled; }
  // Returns the fencing token (the leader's Raft term) of the last call that did not fail.
  uint64_t last_fence() const { return last_fence_; }

 private:
  ParticipantState state_of(const OutgoingCall& call, const OutgoingOrder& order) const {
    if (fenced_.load()) return ParticipantState::kStaleFence;
    if (protocol_violation_.load()) return ParticipantState::kProtocolViolation;
    switch (call.call) {
      case Call::kPrepare:
        return call.participant == Participant::kPayment && order.card_token == "declined"
                   ? ParticipantState::kVotedNo
                   : ParticipantState::kPrepared;
      case Call::kCommit:
        return ParticipantState::kCommitted;
      case Call::kAbort:
        return ParticipantState::kAborted;
    }
    return ParticipantState::kPending;
  }

  std::atomic<bool> unavailable_ = false;
  std::atomic<bool> fenced_ = false;
  std::atomic<bool> protocol_violation_ = false;
  std::atomic<uint64_t> last_fence_ = 0;
};

// Replaces the state in every snapshot on `disk` by a different valid one, to simulate divergence.
inline void diverge_snapshots(SimulatedDisk& disk) {
  SnapshotStore store(disk);
  const std::vector<uint64_t> indexes = store.indexes().value();
  for (const uint64_t index : indexes) {
    raft::Snapshot snapshot = *raft::decode_snapshot(store.read(index).value()->state);
    OrderStateMachine wrong;
    wrong.apply(index, {1, Submit{{"never sold"}, {}, {}, "", {}, "", INT64_MAX}});
    snapshot.data = raft::Payload(wrong.encode());
    ASSERT_OK(store.save({index, snapshot.last_included.term, raft::encode(snapshot)}));
  }
}

// Forwards to a shared SimulatedDisk, so that the data outlives a Node, which owns its Disk.
class SharedDisk : public Disk {
 public:
  explicit SharedDisk(std::shared_ptr<SimulatedDisk> disk) : disk_(std::move(disk)) {}
  absl::StatusOr<std::vector<std::string>> list() override { return disk_->list(); }
  absl::StatusOr<std::unique_ptr<DiskFile>> create(const std::string& name) override {
    return disk_->create(name);
  }
  absl::StatusOr<std::unique_ptr<DiskFile>> open(const std::string& name) override {
    return disk_->open(name);
  }
  absl::Status rename(const std::string& from, const std::string& to) override {
    return disk_->rename(from, to);
  }
  absl::Status remove(const std::string& name) override { return disk_->remove(name); }
  absl::Status sync_directory() override { return disk_->sync_directory(); }
  Space space() const override { return disk_->space(); }

 private:
  const std::shared_ptr<SimulatedDisk> disk_;
};

// The system clock plus offsets that a test can change.
class JumpingClock final : public base::Clock {
 public:
  base::WallMs wall_ms() const override { return system_.wall_ms() + wall_ahead_ms_; }
  base::SteadyMs steady_ms() const override { return system_.steady_ms() + passed_ms_; }
  void jump_wall(base::DurationMs by_ms) { wall_ahead_ms_ += by_ms; }
  void advance(base::DurationMs time_ms) {
    wall_ahead_ms_ += time_ms;
    passed_ms_ += time_ms;
  }

 private:
  base::SystemClock system_;
  std::atomic<base::DurationMs> wall_ahead_ms_ = 0, passed_ms_ = 0;
};

class NodeTest : public testing::Test {
 protected:
  // Starts the node and waits, without a timeout, until it has a cluster time.
  void start() {
    config_.replica.driver.log.segment_size = 1 << 16;
    ASSERT_OK(bootstrap_if_empty(*disk_, config_.replica.driver));
    node_ =
        std::make_unique<Node>(config_, std::make_unique<SharedDisk>(disk_), participants_, clock_);
    std::vector<std::string> notes;
    const auto started = node_->start(
        [this](const std::vector<Transition>& transitions) { on_transitions(transitions); },
        [this](const std::string& reason) { fatal_.set_value(reason); }, notes);
    ASSERT_OK(started);
    node_->on_database({clock_.wall_ms(), clock_.wall_ms()});
    while (!node_->time_ms()) std::this_thread::yield();
  }

  Submit order(const std::string& id, const std::string& token = "good") {
    VectorClock clock;
    EXPECT_TRUE(clock.tick("orchestrator-1"));
    return {{id},
            {{"book", 1}},
            {"EUR", 100},
            token,
            ShippingClass::kExpress,
            clock.encode(),
            clock_.wall_ms() + 120'000};
  }

  absl::StatusOr<Node::Submitted> submit(Submit submit) {
    auto promise = std::make_shared<std::promise<absl::StatusOr<Node::Submitted>>>();
    auto future = promise->get_future();
    node_->submit(std::move(submit),
                  [promise](auto result) { promise->set_value(std::move(result)); });
    EXPECT_EQ(future.wait_for(kWaitTimeout), std::future_status::ready);
    return future.get();
  }

  Node::AdminResult abort(const std::string& id) { return call_admin(&Node::abort, id); }
  Node::AdminResult retry(const std::string& id) { return call_admin(&Node::retry, id); }
  Node::AdminResult call_admin(void (Node::*method)(ids::OrderId, const Node::AdminDone&),
                               const std::string& id) {
    auto promise = std::make_shared<std::promise<Node::AdminResult>>();
    auto future = promise->get_future();
    ((*node_).*method)({id}, [promise](auto result) { promise->set_value(result.value()); });
    EXPECT_EQ(future.wait_for(kWaitTimeout), std::future_status::ready);
    return future.get();
  }

  // Waits until the order has been in `state`. Returns false on timeout.
  bool wait_for_state(const std::string& id, State state) {
    std::unique_lock lock(mutex_);
    return transitioned_.wait_for(lock, kWaitTimeout, [&] { return seen_.contains({id, state}); });
  }

  // Replaces the projector, which writes state transitions to the database: records them and
  // immediately reports terminal ones as durable.
  void on_transitions(const std::vector<Transition>& transitions) {
    std::vector<RetiredOrder> done;
    const std::lock_guard lock(mutex_);
    for (const Transition& transition : transitions) {
      last_[transition.id.value] = transition;
      seen_.emplace(transition.id.value, transition.to);
      if (orders::terminal(transition.to)) done.push_back({transition.id, 0});
    }
    transitioned_.notify_all();
    if (!done.empty()) node_->projected(done);
  }
  // Returns the latest transition of each order, by order id.
  std::map<std::string, Transition> last_transitions() {
    const std::lock_guard lock(mutex_);
    return last_;
  }

  Node::Config config_;
  JumpingClock clock_;
  std::shared_ptr<SimulatedDisk> disk_ = std::make_shared<SimulatedDisk>(1);
  InstantParticipants participants_;
  std::mutex mutex_;  // Guards last_ and seen_.
  std::condition_variable transitioned_;
  std::map<std::string, Transition> last_;
  std::set<std::pair<std::string, State>> seen_;
  std::promise<std::string> fatal_;
  std::unique_ptr<Node> node_;
};

}  // namespace bookstore::order_executor
