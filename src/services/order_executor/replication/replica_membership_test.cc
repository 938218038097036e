// Tests a cluster of three replicas on one thread. Messages are delivered immediately or dropped.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "order_executor/replication/replica.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

constexpr base::WallMs kClusterStart = 1'790'000'000'000;

class ReplicaClusterTest : public testing::Test {
 protected:
  void SetUp() override {
    const raft::ConfState three{{1, 2, 3}, {}, {}, {}, false};
    for (const raft::NodeId id : three.voters) {
      disks_.push_back(std::make_unique<SimulatedDisk>(id));
      ASSERT_OK(RaftStorage::bootstrap(*disks_.back(), three, OrderStateMachine().encode()));
      Replica::Config config;
      config.driver.raft.id = id;
      config.driver.raft.disable_proposal_forwarding = true;
      std::vector<std::string> notes;
      replicas_[id] = Replica::start(*disks_.back(), config, random_, now_ms_, notes).value();
    }
    run_until([this] { return leader() != nullptr; });
    leader()->on_database_time(kClusterStart, kClusterStart, now_ms_);
  }

  Replica* leader() {
    for (auto& [id, replica] : replicas_) {
      if (replica->leading()) return replica.get();
    }
    return nullptr;
  }

  // Advances time until `condition` holds. Fails after 200 ticks.
  template <class Condition>
  void run_until(Condition condition) {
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
    while (!stalled_.contains(id)) {
      const auto write = replica.next_write();
      if (!write) break;
      replica.written(*write, replica.write(*write), now_ms_);
    }
    Replica::Work work = replica.take_work();
    for (auto& call : work.calls) calls_.push_back(std::move(call));
    for (RaftDriver::PeerMessage& peer_message : work.messages) {
      if (partitioned_.contains(peer_message.to)) continue;
      replicas_.at(peer_message.to)->receive_metadata(id, replica.peer_metadata(now_ms_), now_ms_);
      replicas_.at(peer_message.to)->receive(id, peer_message.content, now_ms_);
    }
  }

  void run_seconds(int seconds) {
    for (; seconds > 0; --seconds)
      run_until([this, end_ms = now_ms_ + 1'000] { return now_ms_ >= end_ms; });
  }

  raft::NodeId leader_id() { return leader()->driver().node().core().id(); }
  raft::NodeId follower(raft::NodeId number) { return (leader_id() + number - 1) % 3 + 1; }

  // Returns "done", "not_leader" or the code of the rejection.
  std::string remove(raft::NodeId id) {
    using Outcome = Replica::AdminResult::Outcome;
    std::optional<Replica::AdminResult> result;
    leader()->change_cluster(
        ClusterChange::kRemove, id, [&](const auto& reply) { result = reply.value(); }, now_ms_);
    run_until([&] { return result.has_value(); });
    if (result.value().outcome == Outcome::kRejected) return result->rejection.code;
    return result->outcome == Outcome::kDone ? "done" : "not_leader";
  }

  void submit_order(
      const char* id, Replica::Done<Replica::Submitted> done = [](const auto&) {}) {
    Submit submit{{id}, {{"book", 1}}, {"EUR", 500}, "good"};
    submit.accept_before_ms = kClusterStart + 600'000;
    leader()->submit(submit, false, std::move(done), now_ms_);
  }

  // Replies to the call with PREPARED for all of its orders.
  void reply_prepared(const Replica::OutgoingBatch& list) {
    std::vector<ClockedResult> results;
    results.reserve(list.call.orders.size());
    for (const OutgoingOrder& order : list.call.orders) {
      results.push_back({{order.id, ParticipantState::kPrepared, ""}, order.clock});
    }
    leader()->on_reply(list.request, list.coordinator, results, now_ms_);
  }

  base::SeededRandom random_{1};
  base::SteadyMs now_ms_ = 0;
  std::vector<std::unique_ptr<SimulatedDisk>> disks_;
  std::map<raft::NodeId, std::unique_ptr<Replica>> replicas_;
  // members that receive nothing; members whose disk is stalled
  std::set<raft::NodeId> partitioned_, stalled_;
  std::vector<Replica::OutgoingBatch> calls_;
};

// Regression test from the shop simulation: a late reply was counted against the new coordinator's
// calls, after which no call of that kind was sent again.
TEST_F(ReplicaClusterTest, RepliesToCoordinatorBeforeFailedTransferAreIgnored) {
  submit_order("order-1");
  run_until([this] { return calls_.size() == 1; });
  const uint64_t term = leader()->term();
  Replica* const old_leader = leader();

  // The transfer fails because its target receives no messages.
  for (const auto& [id, replica] : replicas_) {
    if (replica.get() != old_leader) partitioned_.insert(id);
  }
  old_leader->step_down(now_ms_);
  work(0, *old_leader);
  EXPECT_FALSE(old_leader->coordinates());
  partitioned_.clear();
  run_until([this] { return calls_.size() == 2; });
  ASSERT_EQ(leader(), old_leader);
  ASSERT_EQ(leader()->term(), term);

  reply_prepared(calls_[0]);
  reply_prepared(calls_[1]);
  submit_order("order-2");
  run_until([this] {
    const auto& last = calls_.back();
    return last.request.participant == Participant::kInventory &&
           last.request.ids.front().value == "order-2";
  });
}

TEST_F(ReplicaClusterTest, StepDownCommitsTheSubmitsThatWaitForTheirBatch) {
  std::optional<absl::StatusOr<Replica::Submitted>> result;
  submit_order("order-1", [&](const auto& submitted) { result = submitted; });
  leader()->step_down(now_ms_);
  run_until([&] { return result.has_value(); });
  ASSERT_TRUE(result);
  ASSERT_OK(*result);
  EXPECT_EQ((*result)->outcome, Replica::Outcome::kAccepted);
}

// Regression test from a chaos run: a client read "completed" from a follower, resubmitted the
// order and received "executing", because the leader had not applied that entry yet.
TEST_F(ReplicaClusterTest, ResubmittedOrderReturnsLinearizableState) {
  submit_order("order-1");
  run_until([this] { return calls_.size() == 1; });
  partitioned_ = {1, 2, 3};  // the leader cannot confirm that its state is current
  bool responded = false;
  submit_order("order-1", [&responded](const auto& result) { responded = result.ok(); });
  for (auto& [id, replica] : replicas_) work(id, *replica);
  EXPECT_FALSE(responded);
  partitioned_.clear();
  run_until([&responded] { return responded; });
}

// Regression test from the shop simulation: a member with a stalled disk applies an order's entire
// lifecycle at once and only then completes the original Submit.
TEST_F(ReplicaClusterTest, SubmitAppliedAfterOrderExpiredReturnsUnavailable) {
  Replica* const deposed = leader();
  for (const auto& [id, replica] : replicas_) {
    if (replica.get() == deposed) partitioned_ = stalled_ = {id};
  }
  const auto next = [&]() -> Replica* {
    for (const auto& [id, replica] : replicas_) {
      if (replica.get() != deposed && replica->leading()) return replica.get();
    }
    return nullptr;
  };
  std::optional<absl::Status> outcome;
  Submit submit{{"order-1"}, {{"book", 1}}, {"EUR", 500}, "good"};
  submit.accept_before_ms = kClusterStart + 4'000;
  deposed->submit(
      submit, false, [&](const auto& result) { outcome = result.status(); }, now_ms_);
  run_until([&] { return !calls_.empty(); });
  ASSERT_NE(next(), nullptr);
  const Replica::OutgoingBatch& first_call = calls_.front();
  next()->on_reply(
      first_call.request, first_call.coordinator,
      std::vector<ClockedResult>{{{{"order-1"}, ParticipantState::kVotedNo, "out_of_stock"}, ""}},
      now_ms_);
  run_until([&] { return next()->state_machine().find({"order-1"})->state == State::kFailed; });
  next()->on_projected({{{"order-1"}, submit.accept_before_ms}});
  run_until([&] { return !next()->state_machine().find({"order-1"}); });
  EXPECT_FALSE(outcome.has_value());
  partitioned_.clear();
  run_until([&] { return deposed->term() == next()->term(); });
  stalled_.clear();
  run_until([&] { return outcome.has_value(); });
  EXPECT_TRUE(absl::IsUnavailable(*outcome)) << *outcome;
}

TEST_F(ReplicaClusterTest, IdleClusterRemovesTheStalledMemberButNoOther) {
  stalled_ = {follower(1)};
  EXPECT_EQ(remove(follower(2)), "no_majority");
  EXPECT_EQ(remove(leader_id()), "no_majority");
  EXPECT_EQ(remove(follower(1)), "done");
}

TEST_F(ReplicaClusterTest, LeaderIsRemovedByItsSuccessor) {
  const raft::NodeId first = leader_id();
  EXPECT_EQ(remove(first), "not_leader");
  run_until([&] { return leader() != nullptr && leader_id() != first; });
  EXPECT_EQ(remove(first), "done");
}

TEST_F(ReplicaClusterTest, StalledMembersLearnThatTheyLagUnlessAllAreStalled) {
  stalled_ = {1, 2, 3};
  submit_order("order-1");
  for (const raft::NodeId recovering : {leader_id(), follower(1), follower(2), raft::kNoNode}) {
    run_seconds(4);
    for (const auto& [id, replica] : replicas_)
      EXPECT_EQ(replica->is_lagging(id), stalled_.contains(id) && stalled_.size() < 3) << id;
    EXPECT_EQ(leader()->majority_is_lagging(), stalled_.size() == 2);
    stalled_.erase(recovering);
  }
}

TEST_F(ReplicaClusterTest, LeaderThatCannotExecuteTransfersOnceToTheMemberThatCan) {
  const uint64_t term = leader()->term();
  const raft::NodeId able = follower(2);
  for (const auto& [id, replica] : replicas_) replica->set_can_execute(id == able);
  run_seconds(10);
  EXPECT_EQ(leader_id(), able);
  run_seconds(60);
  EXPECT_EQ(leader()->term(), term + 1);
}

TEST_F(ReplicaClusterTest, FailedTransferIsFollowedByOneToTheNextMember) {
  const raft::NodeId first = std::min(follower(1), follower(2));
  const raft::NodeId second = std::max(follower(1), follower(2));
  Replica& old_leader = *leader();
  old_leader.set_can_execute(false);
  run_seconds(7);
  run_until([this, end_ms = now_ms_ + 900] { return now_ms_ >= end_ms; });
  partitioned_.insert(first);  // It still counts as healthy when the transfer starts.
  run_until([&] { return !old_leader.is_leader(); });
  ASSERT_EQ(leader(), nullptr);
  run_seconds(5);
  EXPECT_EQ(leader_id(), second);
}

TEST_F(ReplicaClusterTest, SharedOutageCausesNoElectionEvenIfTheLeaderRecoversLast) {
  const uint64_t term = leader()->term();
  for (const auto& [id, replica] : replicas_) replica->set_can_execute(false);
  run_seconds(60);
  replicas_.at(follower(1))->set_can_execute(true);
  run_seconds(6);
  leader()->set_can_execute(true);
  run_seconds(20);
  EXPECT_EQ(leader()->term(), term);
}

}  // namespace
}  // namespace bookstore::order_executor
