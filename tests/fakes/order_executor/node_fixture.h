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
#include "order_executor/storage/snapshot_store.h"
#include "raft/codec.h"
#include "tests/fakes/order_executor/simulated_disk.h"

// Fixture for Node tests, with in-memory participants, a simulated disk and an adjustable clock.

namespace bookstore::order_executor {

using causality::VectorClock;

inline constexpr auto kPatience = std::chrono::seconds(20);

// Participants that respond synchronously on the caller's thread and record the last fence.
// Thread-safe.
class InstantParticipants final : public Participants {
 public:
  void call(const OutgoingCall& call, Done done) override {
    if (away_.load()) return done(absl::UnavailableError("participant unavailable"));
    std::vector<ClockedAnswer> answers;
    for (const OutgoingOrder& order : call.orders) {
      auto clock = VectorClock::decode(order.clock);
      EXPECT_TRUE(clock.has_value());
      const bool payment = call.participant == Participant::kPayment;
      EXPECT_TRUE(clock->tick(payment ? "payment" : "inventory"));
      answers.push_back({{order.id, state_of(call, order), "card_declined"}, clock->encode()});
    }
    highest_fence_ = call.fence;
    done(std::move(answers));
  }
  void set_away(bool away) { away_ = away; }
  void set_fenced(bool fenced) { fenced_ = fenced; }
  void set_contradicting(bool contradicting) { contradicting_ = contradicting; }
  uint64_t highest_fence() const { return highest_fence_; }

 private:
  ParticipantState state_of(const OutgoingCall& call, const OutgoingOrder& order) const {
    if (fenced_.load()) return ParticipantState::kStaleFence;
    if (contradicting_.load()) return ParticipantState::kContradiction;
    switch (call.call) {
      case Call::kPrepare:
        return call.participant == Participant::kPayment && order.card_token == "declined"
                   ? ParticipantState::kRefused
                   : ParticipantState::kPrepared;
      case Call::kCommit:
        return ParticipantState::kCommitted;
      case Call::kAbort:
        return ParticipantState::kAborted;
    }
    return ParticipantState::kPending;
  }

  std::atomic<bool> away_ = false;
  std::atomic<bool> fenced_ = false;
  std::atomic<bool> contradicting_ = false;
  std::atomic<uint64_t> highest_fence_ = 0;
};

// Replaces the state in every snapshot on `disk` by a different valid one, to simulate divergence.
inline void change_state(SimulatedDisk& disk) {
  SnapshotStore store(disk);
  const std::vector<uint64_t> indexes = store.indexes().value();
  for (const uint64_t index : indexes) {
    raft::Snapshot snapshot = *raft::decode_snapshot(store.read(index).value()->state);
    OrderMachine wrong;
    wrong.apply(index, {1, Submit{{"never sold"}, {}, {}, "", {}, "", INT64_MAX}});
    snapshot.data = raft::Payload(wrong.encode());
    ASSERT_TRUE(store.save({index, snapshot.at.term, raft::encode(snapshot)}).ok());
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
  void pass(base::DurationMs time_ms) {
    wall_ahead_ms_ += time_ms;
    passed_ms_ += time_ms;
  }

 private:
  base::SystemClock system_;
  std::atomic<base::DurationMs> wall_ahead_ms_ = 0, passed_ms_ = 0;
};

class NodeTest : public testing::Test {
 protected:
  void start() {
    config_.replica.member.log.segment_size = 1 << 16;
    node_ =
        std::make_unique<Node>(config_, std::make_unique<SharedDisk>(disk_), participants_, clock_);
    std::vector<std::string> notes;
    const auto started = node_->start(
        [this](const std::vector<Transition>& transitions) { on_transitions(transitions); },
        [this](const std::string& reason) { fatal_.set_value(reason); }, notes);
    ASSERT_TRUE(started.ok()) << started;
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
    auto answer = std::make_shared<std::promise<absl::StatusOr<Node::Submitted>>>();
    auto future = answer->get_future();
    node_->submit(std::move(submit),
                  [answer](auto result) { answer->set_value(std::move(result)); });
    EXPECT_EQ(future.wait_for(kPatience), std::future_status::ready);
    return future.get();
  }

  Node::AdminAnswer abort(const std::string& id) { return ask(&Node::abort, id); }
  Node::AdminAnswer retry(const std::string& id) { return ask(&Node::retry, id); }
  Node::AdminAnswer ask(void (Node::*method)(base::OrderId, Node::AdminDone),
                        const std::string& id) {
    auto answer = std::make_shared<std::promise<Node::AdminAnswer>>();
    auto future = answer->get_future();
    ((*node_).*method)({id}, [answer](auto result) { answer->set_value(result.value()); });
    EXPECT_EQ(future.wait_for(kPatience), std::future_status::ready);
    return future.get();
  }

  // Waits until the order has been in `state`. Returns false on timeout.
  bool reaches(const std::string& id, State state) {
    std::unique_lock lock(mutex_);
    return moved_.wait_for(lock, kPatience, [&] { return seen_.contains({id, state}); });
  }

  // Replaces the projector: records transitions and immediately reports terminal ones as durable.
  void on_transitions(const std::vector<Transition>& transitions) {
    std::vector<RetiredOrder> done;
    const std::lock_guard lock(mutex_);
    for (const Transition& transition : transitions) {
      last_[transition.id.value] = transition;
      seen_.emplace(transition.id.value, transition.to);
      if (orders::terminal(transition.to)) done.push_back({transition.id, 0});
    }
    moved_.notify_all();
    if (!done.empty()) node_->projected(done);
  }
  std::map<std::string, Transition> last() {
    const std::lock_guard lock(mutex_);
    return last_;
  }

  Node::Config config_;
  JumpingClock clock_;
  std::shared_ptr<SimulatedDisk> disk_ = std::make_shared<SimulatedDisk>(1);
  InstantParticipants participants_;
  std::mutex mutex_;  // Guards last_ and seen_.
  std::condition_variable moved_;
  std::map<std::string, Transition> last_;
  std::set<std::pair<std::string, State>> seen_;
  std::promise<std::string> fatal_;
  std::unique_ptr<Node> node_;
};

}  // namespace bookstore::order_executor
