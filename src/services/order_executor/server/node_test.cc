// Tests a single Node through the interface that the gRPC service uses.
#include "tests/fakes/order_executor/node_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

TEST_F(NodeTest, AcceptedOrderRunsToCompletion) {
  start();
  const auto submitted = submit(order("a"));
  ASSERT_OK(submitted);
  EXPECT_EQ(submitted->outcome, Node::Outcome::kAccepted);
  EXPECT_EQ(submitted->summary.state, State::kAccepted);
  EXPECT_TRUE(wait_for_state("a", State::kCompleted));
  EXPECT_EQ(submit(order("a"))->outcome, Node::Outcome::kDuplicate);
  EXPECT_EQ(submit(order("a"))->summary.state, State::kCompleted);
  ASSERT_EQ(submit(order("b", "declined"))->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(wait_for_state("b", State::kFailed));
  node_->stop();
  EXPECT_EQ(last_transitions()["b"].reason, "card_declined");
  EXPECT_EQ(node_->status().illegal, 0u);
  EXPECT_EQ(node_->status().clocks_lost, 0u);
}

TEST_F(NodeTest, VectorClocksOfOrderFormOneHistory) {
  start();
  const auto submitted = submit(order("a"));
  const auto reply = VectorClock::decode(submitted->clock);
  ASSERT_TRUE(reply.has_value());
  EXPECT_EQ(reply->at("orchestrator-1"), 1u);
  EXPECT_EQ(reply->at("executor-1.1"), 3u);  // recv Submit, accepted, send Submit reply
  ASSERT_TRUE(wait_for_state("a", State::kCompleted));
  node_->stop();
  const auto end = VectorClock::decode(last_transitions()["a"].clock);
  ASSERT_TRUE(end.has_value());
  EXPECT_TRUE(reply->covered_by(*end));
  EXPECT_EQ(end->at("inventory"), 2u);
  EXPECT_EQ(end->at("payment"), 2u);
  // executing; four calls sent and received; decide COMMIT; completed
  EXPECT_EQ(end->at("executor-1.1"), 3u + 1 + 8 + 1 + 1);
}

TEST_F(NodeTest, AbortCancelsWaitingOrderAndRejectsFinishedOrder) {
  using Outcome = Node::AdminResult::Outcome;
  start();
  ASSERT_OK(submit(order("done")));
  ASSERT_TRUE(wait_for_state("done", State::kCompleted));
  EXPECT_EQ(abort("done").rejection.code, "finished");
  EXPECT_EQ(abort("missing").outcome, Outcome::kUnknownOrder);
  participants_.set_unavailable(true);
  // The first order is dispatched as a probe; the second waits until the participants recover.
  ASSERT_OK(submit(order("first")));
  ASSERT_TRUE(wait_for_state("first", State::kExecuting));
  ASSERT_OK(submit(order("second")));
  const auto canceled = abort("second");
  EXPECT_EQ(canceled.outcome, Outcome::kDone);
  EXPECT_EQ(canceled.summary.state, State::kCanceled);
  const auto aborted = abort("first");
  EXPECT_EQ(aborted.outcome, Outcome::kDone);
  EXPECT_EQ(aborted.summary.state, State::kExecuting)
      << "the abort has not reached the participants yet";
  EXPECT_EQ(abort("first").rejection.code, "decided_abort");
  participants_.set_unavailable(false);
  EXPECT_TRUE(wait_for_state("first", State::kFailed));
  node_->stop();
  EXPECT_EQ(last_transitions()["first"].reason, "aborted_by_operator");
  EXPECT_EQ(last_transitions()["second"].reason, "canceled_by_operator");
  EXPECT_EQ(node_->status().illegal, 0u);
}

TEST_F(NodeTest, RetryResumesOrderThatNeedsAttention) {
  using Outcome = Node::AdminResult::Outcome;
  participants_.set_protocol_violation(true);
  start();
  ASSERT_OK(submit(order("a")));
  ASSERT_TRUE(wait_for_state("a", State::kNeedsAttention));
  participants_.set_protocol_violation(false);
  auto described = std::make_shared<std::promise<std::optional<OrderDetail>>>();
  auto detail = described->get_future();
  node_->describe({"a"}, [described](auto result) { described->set_value(*result); });
  ASSERT_EQ(detail.wait_for(kWaitTimeout), std::future_status::ready);
  EXPECT_EQ(detail.get()->attention_kind, AttentionKind::kProtocolViolation);
  EXPECT_EQ(retry("a").outcome, Outcome::kDone);
  EXPECT_TRUE(wait_for_state("a", State::kCompleted));
  EXPECT_EQ(retry("a").rejection.code, "finished");
}

TEST_F(NodeTest, TakesSnapshotsAndRestartsFromThem) {
  std::atomic<uint64_t> reported = 0;
  config_.replica.driver.snapshot_every = 20;
  config_.on_snapshot = [&](const Node::SnapshotReport& report) {
    EXPECT_OK(report.status);
    EXPECT_GT(report.bytes, 0u);
    ++reported;
  };
  start();
  uint64_t orders = 0;
  // Each order produces several entries. Snapshots are saved while later orders execute.
  while (reported < 3 && orders < 1'000) {
    const std::string id = absl::StrCat("a", ++orders);
    ASSERT_EQ(submit(order(id))->outcome, Node::Outcome::kAccepted);
    ASSERT_TRUE(wait_for_state(id, State::kCompleted));
  }
  EXPECT_GE(reported, 3u);
  node_->stop();
  const Node::Status before = node_->status();
  EXPECT_GE(before.snapshots, 3u);
  EXPECT_GT(before.snapshot_index, 0u);
  EXPECT_EQ(before.snapshots_failed, 0u);
  start();
  EXPECT_GE(node_->status().snapshot_index, before.snapshot_index);
  EXPECT_EQ(submit(order("a1"))->outcome, Node::Outcome::kDuplicate);
  EXPECT_EQ(submit(order(absl::StrCat("a", orders)))->summary.state, State::kCompleted);
  node_->stop();  // stop before `reported` is destroyed
}

TEST_F(NodeTest, OrdersWaitForParticipantsAndResumeAfterRestart) {
  participants_.set_unavailable(true);
  start();
  for (int i = 0; i < 10; ++i) {
    EXPECT_EQ(submit(order(absl::StrCat("order-", i)))->outcome, Node::Outcome::kAccepted);
  }
  node_->stop();
  EXPECT_EQ(node_->status().unretired, 10u);
  participants_.set_unavailable(false);
  start();
  EXPECT_EQ(last_transitions().size(), 10u)
      << "a new leader projects every order that is not retired";
  for (int i = 0; i < 10; ++i) {
    EXPECT_TRUE(wait_for_state(absl::StrCat("order-", i), State::kCompleted));
  }
  EXPECT_EQ(participants_.last_fence(), 2u);
}

// No requests arrive during the wait, so only an AdvanceTime entry can expire the id.
TEST_F(NodeTest, TimeEntriesExpireFinishedIds) {
  start();
  Submit soon = order("a");
  soon.accept_before_ms = clock_.wall_ms() + 300;
  ASSERT_EQ(submit(soon)->outcome, Node::Outcome::kAccepted);
  ASSERT_TRUE(wait_for_state("a", State::kCompleted));
  const auto deadline = std::chrono::steady_clock::now() + kWaitTimeout;
  const auto forgotten = [&] {
    const Node::Status now = node_->status();
    return now.unretired == 0 && now.retired_ids == 0;
  };
  while (!forgotten() && std::chrono::steady_clock::now() < deadline) std::this_thread::yield();
  EXPECT_TRUE(forgotten());
  EXPECT_EQ(submit(soon)->outcome, Node::Outcome::kExpired);
}

TEST_F(NodeTest, DiskErrorGivesUnknownOutcomeAndIsFatal) {
  start();
  // The clock checkpoint is synced before this entry, so the next sync is that of the log.
  Submit expired = order("expired");
  expired.accept_before_ms = 1;
  ASSERT_EQ(submit(expired)->outcome, Node::Outcome::kExpired);
  disk_->fail_next_sync();
  const auto submitted = submit(order("a"));
  EXPECT_FALSE(submitted.ok()) << "the order may or may not be in the log";
  auto reason = fatal_.get_future();
  ASSERT_EQ(reason.wait_for(kWaitTimeout), std::future_status::ready);
  EXPECT_NE(reason.get().find("first disk error"), std::string::npos);
  EXPECT_EQ(submit(order("b"))->outcome, Node::Outcome::kNotLeader);
  node_->stop();
  EXPECT_FALSE(node_->status().leader);
}

TEST_F(NodeTest, FencedOffLeaderStopsAcceptingOrders) {
  participants_.set_fenced(true);
  start();
  ASSERT_EQ(submit(order("a"))->outcome, Node::Outcome::kAccepted);
  Node::Outcome outcome = Node::Outcome::kAccepted;
  for (int i = 0; i < 100 && outcome != Node::Outcome::kNotLeader; ++i) {
    outcome = submit(order(absl::StrCat("b", i)))->outcome;
  }
  EXPECT_EQ(outcome, Node::Outcome::kNotLeader);
  node_->stop();
  EXPECT_NE(node_->status().not_ready_reason.find("has seen a newer leader"), std::string::npos);
}

TEST_F(NodeTest, RejectsSubmitAfterStop) {
  start();
  node_->stop();
  EXPECT_EQ(submit(order("late"))->outcome, Node::Outcome::kNotLeader);
}

TEST_F(NodeTest, ConcurrentSubmitsShareSyncs) {
  start();
  constexpr int kOrders = 500;
  std::atomic<int> accepted = 0;
  std::promise<void> all;
  for (int i = 0; i < kOrders; ++i) {
    node_->submit(order(absl::StrCat("order-", i)), [&](auto result) {
      EXPECT_EQ(result->outcome, Node::Outcome::kAccepted);
      if (++accepted == kOrders) all.set_value();
    });
  }
  ASSERT_EQ(all.get_future().wait_for(kWaitTimeout), std::future_status::ready);
  ASSERT_TRUE(wait_for_state(absl::StrCat("order-", kOrders - 1), State::kCompleted));
  node_->stop();
  const Node::Status end = node_->status();
  // Each order has Submit, Decide and Finish entries, plus a share of Begin and Retire entries.
  EXPECT_GT(end.log_entries, 3u * kOrders);
  EXPECT_LT(end.log_batches, end.log_entries / 4);
}

}  // namespace
}  // namespace bookstore::order_executor
