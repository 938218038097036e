// Tests a cluster of three replicas on one thread. Messages are delivered immediately or dropped.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "order_executor/replication/replica.h"
#include "tests/fakes/order_executor/simulated_disk.h"

namespace bookstore::order_executor {
namespace {

constexpr base::WallMs kGroupStart = 1'790'000'000'000;

class ReplicaGroup : public testing::Test {
 protected:
  void SetUp() override {
    const raft::ConfState three{{1, 2, 3}, {}, {}, {}, false};
    for (const raft::NodeId id : three.voters) {
      disks_.push_back(std::make_unique<SimulatedDisk>(id));
      ASSERT_TRUE(GroupLog::found(*disks_.back(), three, OrderMachine().encode()).ok());
      Replica::Config config;
      config.member.raft.id = id;
      config.member.raft.disable_proposal_forwarding = true;
      std::vector<std::string> notes;
      replicas_[id] = Replica::start(*disks_.back(), config, random_, now_ms_, notes).value();
    }
    pass_until([this] { return leader() != nullptr; });
    leader()->on_database_time(kGroupStart, kGroupStart, now_ms_);
  }

  Replica* leader() {
    for (auto& [id, replica] : replicas_) {
      if (replica->leading()) return replica.get();
    }
    return nullptr;
  }

  // Advances time until `condition` holds. Fails after 200 ticks.
  template <class Condition>
  void pass_until(Condition condition) {
    for (int ticks = 0; ticks < 200 && !condition(); ++ticks) {
      now_ms_ += 50;
      for (auto& [id, replica] : replicas_) replica->tick(now_ms_);
      for (int turn = 0; turn < 20; ++turn) {
        for (auto& [id, replica] : replicas_) work(id, *replica);
      }
    }
    ASSERT_TRUE(condition());
  }

  void work(raft::NodeId id, Replica& replica) {
    replica.step(now_ms_);
    while (!slow_.contains(id)) {
      const auto write = replica.next_write();
      if (!write) break;
      replica.written(*write, replica.write(*write), now_ms_);
    }
    Replica::Work work = replica.take_work();
    for (auto& call : work.calls) calls_.push_back(std::move(call));
    for (Member::Letter& letter : work.letters) {
      if (!deaf_.contains(letter.to)) replicas_.at(letter.to)->receive(id, letter.content, now_ms_);
    }
  }

  void buy(
      const char* id, Replica::Done<Replica::Submitted> done = [](const auto&) {}) {
    Submit submit{{id}, {{"book", 1}}, {"EUR", 500}, "good"};
    submit.accept_before_ms = kGroupStart + 600'000;
    leader()->submit(submit, false, std::move(done), now_ms_);
  }

  // Replies to the call with PREPARED for all of its orders.
  void answer(const Replica::OutgoingList& list) {
    std::vector<ClockedAnswer> answers;
    for (const OutgoingOrder& order : list.call.orders) {
      answers.push_back({{order.id, ParticipantState::kPrepared, ""}, order.clock});
    }
    leader()->on_reply(list.send, list.coordinator, answers, now_ms_);
  }

  base::SeededRandom random_{1};
  base::SteadyMs now_ms_ = 0;
  std::vector<std::unique_ptr<SimulatedDisk>> disks_;
  std::map<raft::NodeId, std::unique_ptr<Replica>> replicas_;
  // members that receive nothing; members whose disk is stalled
  std::set<raft::NodeId> deaf_, slow_;
  std::vector<Replica::OutgoingList> calls_;
};

// Regression test from the shop simulation: a late reply was counted against the new coordinator's
// calls, after which no call of that kind was sent again.
TEST_F(ReplicaGroup, RepliesToCoordinatorBeforeFailedTransferAreIgnored) {
  buy("order-1");
  pass_until([this] { return calls_.size() == 1; });
  const uint64_t term = leader()->term();
  Replica* const handing_over = leader();

  // The transfer fails because its target receives no messages.
  for (const auto& [id, replica] : replicas_) {
    if (replica.get() != handing_over) deaf_.insert(id);
  }
  handing_over->hand_over(now_ms_);
  work(0, *handing_over);
  EXPECT_FALSE(handing_over->coordinates());
  deaf_.clear();
  pass_until([this] { return calls_.size() == 2; });
  ASSERT_EQ(leader(), handing_over);
  ASSERT_EQ(leader()->term(), term);

  answer(calls_[0]);
  answer(calls_[1]);
  buy("order-2");
  pass_until([this] {
    const auto& last = calls_.back();
    return last.send.participant == Participant::kInventory &&
           last.send.ids.front().value == "order-2";
  });
}

// Regression test from a chaos run: a client read "completed" from a follower, resubmitted the
// order and received "executing", because the leader had not applied that entry yet.
TEST_F(ReplicaGroup, ResubmittedOrderReturnsLinearizableState) {
  buy("order-1");
  pass_until([this] { return calls_.size() == 1; });
  deaf_ = {1, 2, 3};  // the leader cannot confirm that its state is current
  bool told = false;
  buy("order-1", [&told](const auto& answer) { told = answer.ok(); });
  for (auto& [id, replica] : replicas_) work(id, *replica);
  EXPECT_FALSE(told);
  deaf_.clear();
  pass_until([&told] { return told; });
}

// Regression test from the shop simulation: a member with a stalled disk applies an order's entire
// lifecycle at once and only then completes the original Submit.
TEST_F(ReplicaGroup, SubmitAppliedAfterOrderExpiredReturnsUnavailable) {
  Replica* const deposed = leader();
  for (const auto& [id, replica] : replicas_) {
    if (replica.get() == deposed) deaf_ = slow_ = {id};
  }
  const auto next = [&]() -> Replica* {
    for (const auto& [id, replica] : replicas_) {
      if (replica.get() != deposed && replica->leading()) return replica.get();
    }
    return nullptr;
  };
  std::optional<absl::Status> heard;
  Submit submit{{"order-1"}, {{"book", 1}}, {"EUR", 500}, "good"};
  submit.accept_before_ms = kGroupStart + 4'000;
  deposed->submit(
      submit, false, [&](const auto& answer) { heard = answer.status(); }, now_ms_);
  pass_until([&] { return !calls_.empty(); });
  ASSERT_NE(next(), nullptr);
  const Replica::OutgoingList& asked = calls_.front();
  next()->on_reply(
      asked.send, asked.coordinator,
      std::vector<ClockedAnswer>{{{{"order-1"}, ParticipantState::kRefused, "out_of_stock"}, ""}},
      now_ms_);
  pass_until([&] { return next()->machine().find({"order-1"})->state == State::kFailed; });
  next()->on_projected({{{"order-1"}, submit.accept_before_ms}});
  pass_until([&] { return !next()->machine().find({"order-1"}); });
  EXPECT_FALSE(heard.has_value());
  deaf_.clear();
  pass_until([&] { return deposed->term() == next()->term(); });
  slow_.clear();
  pass_until([&] { return heard.has_value(); });
  EXPECT_TRUE(absl::IsUnavailable(*heard)) << *heard;
}

}  // namespace
}  // namespace bookstore::order_executor
