// Tests of manual review: what is submitted, what the shopper receives, and that a decision
// survives crashes, leader loss and competing operators.
#include "checkout/submission/review.h"

#include <latch>

#include "gmock/gmock.h"
#include "tests/fakes/checkout/runner_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::checkout {
namespace {

using testing::HasSubstr;

class ReviewTest : public RunnerTest {
 protected:
  void SetUp() override {
    RunnerTest::SetUp();
    if (IsSkipped()) return;
    set([](FakeServices::Handlers& handlers) {
      handlers.score = [](rpc::ServerCall&, const auto&) {
        contracts::fraud::OrderScore reply;
        reply.set_verdict(contracts::fraud::VERDICT_REVIEW);
        reply.set_score(0.6);
        return reply;
      };
    });
    first_ = checkout();
    ASSERT_EQ(text(parse(first_), "status"), "in_review") << first_.body;
    id_ = only_order().id;
  }

  ReviewResult decide(bool approve, std::optional<int64_t> revision = std::nullopt) {
    return decide(approve ? ReviewRequest::Decision::kApprove : ReviewRequest::Decision::kDecline,
                  revision);
  }
  ReviewResult decide(ReviewRequest::Decision decision,
                      std::optional<int64_t> revision = std::nullopt) {
    std::promise<absl::StatusOr<ReviewResult>> promise;
    platform_->runner.review(
        {.order_id = id_, .decision = decision, .revision = revision, .by = "ada", .note = "why"},
        [&](absl::StatusOr<ReviewResult> result) { promise.set_value(std::move(result)); });
    const auto result = promise.get_future().get();
    EXPECT_OK(result);
    return result.value_or(ReviewResult::kStale);
  }
  using Submit = decltype(FakeServices::Handlers::submit);
  // Makes every later Submit return `outcome`. Returns the previous handler.
  Submit set_submit_outcome(contracts::executor::SubmitOutcome outcome) {
    Submit before;
    set([&](FakeServices::Handlers& handlers) {
      before = std::exchange(handlers.submit, [outcome](const auto&) {
        contracts::executor::SubmitReply reply;
        reply.set_outcome(outcome);
        return reply;
      });
    });
    return before;
  }
  int64_t accept_before_ms() {
    return sql("SELECT (extract(epoch FROM accept_before) * 1000)::bigint AS ms "
               "FROM orders.orders")
        .row_or_die()
        .int64("ms");
  }
  void expect_order_is_replayed() {
    const Response again = checkout();
    EXPECT_EQ(again.status, 202);
    for (const char* field : {"id", "customer_token"})
      EXPECT_EQ(text(parse(again), field), text(parse(first_), field));
    EXPECT_EQ(status_of(again), orders::to_text(only_order().state));
    EXPECT_EQ(header(again, "Idempotency-Replayed"), "true");
  }

  Response first_;
  ids::OrderId id_;
};

TEST_F(ReviewTest, CustomerCancellationPreventsApproval) {
  EXPECT_EQ(decide(ReviewRequest::Decision::kCancel), ReviewResult::kDecided);
  const orders::Order order = only_order();
  EXPECT_EQ(order.state, State::kCanceled);
  EXPECT_EQ(order.reason, "canceled_by_customer");
  EXPECT_EQ(decide(true), ReviewResult::kNotInReview);
  EXPECT_EQ(services().submit_count(), 0u);
  EXPECT_EQ(platform_->runner.counters().reviews_declined.value(), 0u);
}

TEST_F(ReviewTest, ApprovalSubmitsOrderRebuiltFromRow) {
  EXPECT_EQ(services().submit_count(), 0u);
  EXPECT_EQ(decide(true, 3), ReviewResult::kDecided);
  const orders::Order order = only_order();
  EXPECT_EQ(order.state, State::kAccepted);
  EXPECT_EQ(order.revision, 5);
  ASSERT_EQ(services().submitted().size(), 1u);
  const auto request = services().submitted().at(id_.value);
  EXPECT_EQ(request.amount().minor(), 2'598);
  ASSERT_EQ(request.lines_size(), 1);
  EXPECT_EQ(request.lines(0).quantity(), 2u);
  EXPECT_EQ(request.card_token(), "tok_" + id_.value);
  EXPECT_EQ(request.accept_before_ms(), accept_before_ms());
  const auto clock = causality::VectorClock::decode(request.clock());
  ASSERT_TRUE(clock.has_value());
  EXPECT_GE(clock->at("verification"), 5u) << "the clock includes the original checks";
  expect_order_is_replayed();
  EXPECT_EQ(platform_->runner.counters().reviews_approved.value(), 1u);
}

TEST_F(ReviewTest, DeclinedOrderIsNotSubmittedAndKeepsResponse) {
  EXPECT_EQ(decide(false), ReviewResult::kDecided);
  EXPECT_EQ(only_order().state, State::kRejected);
  EXPECT_EQ(only_order().reason, "review_declined");
  EXPECT_EQ(services().submit_count(), 0u);
  expect_order_is_replayed();
  const auto row = sql("SELECT reviewed_by, review_note FROM orders.orders");
  EXPECT_EQ(row.row_or_die().text("reviewed_by"), "ada");
  EXPECT_EQ(row.row_or_die().text("review_note"), "why");
}

TEST_F(ReviewTest, SecondDecisionIsRejected) {
  EXPECT_EQ(decide(true), ReviewResult::kDecided);
  EXPECT_EQ(decide(false), ReviewResult::kNotInReview);
  EXPECT_EQ(decide(true), ReviewResult::kNotInReview);
  EXPECT_EQ(services().submit_count(), 1u);
}

TEST_F(ReviewTest, RejectsStaleRevisionAndUnknownOrder) {
  EXPECT_EQ(decide(true, 1), ReviewResult::kStale);
  EXPECT_EQ(only_order().state, State::kInReview);
  id_.value.back() = id_.value.back() == 'Z' ? 'Y' : 'Z';
  EXPECT_EQ(decide(true), ReviewResult::kNoSuchOrder);
}

// The orchestrator crashes between the decision and the Submit, and the original accept_before
// passes. Another orchestrator still submits the order.
TEST_F(ReviewTest, ApprovedOrderIsSubmittedAfterCrashAndExpiry) {
  const auto order = platform_->orders.read_review(id_, deadline());
  ASSERT_OK(order);
  orders::ReviewDecision approved{.order_id = id_, .revision = order->revision};
  approved.to = State::kSubmitting;
  approved.by = "ada";
  approved.clock = order->clock;
  approved.accept_before_ms = platform_->clock.wall_ms() - 1'000;
  contracts::executor::SubmitRequest stored;
  stored.set_order_id(id_.value);
  stored.set_card_token(order->card_token);
  stored.set_accept_before_ms(approved.accept_before_ms);
  approved.submit_bytes = stored.SerializeAsString();
  ASSERT_TRUE(platform_->orders.decide_review(approved, deadline())->has_value());

  std::latch submitted(1);
  set([&](FakeServices::Handlers& handlers) {
    handlers.submit = [&, good = handlers.submit](const auto& request) {
      EXPECT_EQ(request.accept_before_ms(), accept_before_ms()) << "must be stored before sending";
      EXPECT_GT(request.accept_before_ms(), platform_->clock.wall_ms() + 60'000);
      submitted.count_down();
      return good(request);
    };
  });
  platform_->runner.start_workers();
  submitted.wait();
  while (only_order().state == State::kSubmitting) std::this_thread::yield();
  EXPECT_EQ(only_order().state, State::kAccepted);
  expect_order_is_replayed();
}

TEST_F(ReviewTest, ApprovedOrderIsRetriedUntilAccepted) {
  const auto good = set_submit_outcome(contracts::executor::SUBMIT_OUTCOME_QUEUE_FULL);
  EXPECT_EQ(decide(true), ReviewResult::kDecided);
  EXPECT_EQ(only_order().state, State::kSubmitting);

  set_submit_outcome(contracts::executor::SUBMIT_OUTCOME_EXPIRED);
  expire_leases();
  platform_->runner.start_workers();
  while (services().submit_count() < 2) std::this_thread::yield();
  set([&](FakeServices::Handlers& handlers) { handlers.submit = good; });
  while (only_order().state == State::kSubmitting) expire_leases();
  EXPECT_EQ(only_order().state, State::kAccepted);
  EXPECT_EQ(count("orders.idempotency_key"), 1);
}

TEST_F(ReviewTest, SweepDeclinesOverdueReview) {
  sql("UPDATE orders.orders SET review_until = now() - interval '1 second'");
  platform_->runner.start_workers();
  // The sweep increments the counter after its commit.
  while (platform_->runner.counters().reviews_overdue.value() == 0) std::this_thread::yield();
  EXPECT_EQ(only_order().reason, "review_overdue");
  EXPECT_EQ(decide(true), ReviewResult::kNotInReview) << "too late";
  EXPECT_EQ(services().submit_count(), 0u);
  expect_order_is_replayed();
  EXPECT_EQ(platform_->runner.counters().reviews_overdue.value(), 1u);
}

}  // namespace
}  // namespace bookstore::checkout
