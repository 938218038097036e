// Tests review decisions in the store. The first compare-and-set on (in_review, revision) wins.
#include <atomic>
#include <thread>
#include <vector>

#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

class Review : public OrdersStore {
 protected:
  ids::OrderId in_review() {
    const LeasedOrder leased = claim(new_claim("review" + std::to_string(++keys_)));
    Outcome waiting = outcome(leased, State::kInReview);
    waiting.card_token = "tok";
    waiting.response = {202, R"({"status":"in_review"})"};
    EXPECT_TRUE(write(waiting));
    return leased.order_id;
  }
  OrderForReview read_for_review(const ids::OrderId& id) {
    auto order = store_->read_review(id, deadline());
    EXPECT_OK(order);
    return order.value_or(OrderForReview{});
  }
  ReviewDecision approval(const OrderForReview& order) {
    return {.order_id = order.order_id,
            .revision = order.revision,
            .to = State::kSubmitting,
            .reason = "",
            .by = "ada",
            .note = "a good customer",
            .clock = std::string("\x01\x00", 2),
            .lease_ms = 5'000,
            .submit_bytes = "approved",
            .accept_before_ms = clock_.wall_ms() + 120'000};
  }
  ReviewDecision rejection(const OrderForReview& order,
                           std::string_view reason = kReasonReviewDeclined) {
    return {.order_id = order.order_id,
            .revision = order.revision,
            .to = State::kRejected,
            .reason = std::string(reason),
            .by = "ada",
            .note = "",
            .clock = std::string("\x01\x00", 2)};
  }
  std::optional<int32_t> decide(const ReviewDecision& decision) {
    const auto attempt = store_->decide_review(decision, deadline());
    EXPECT_OK(attempt);
    return attempt.value_or(std::nullopt);
  }
  static void advance_days(int days) {
    sql("UPDATE orders.orders SET review_until = review_until - interval '" + std::to_string(days) +
        " days'");
  }
};

TEST_F(Review, ReadReturnsAllFieldsNeededForSubmit) {
  const ids::OrderId id = in_review();
  const OrderForReview order = read_for_review(id);
  EXPECT_EQ(order.state, State::kInReview);
  EXPECT_EQ(order.revision, 3);
  EXPECT_EQ(order.lines, new_claim().lines);
  EXPECT_EQ(order.total, (money::Money{"EUR", 2599}));
  EXPECT_EQ(order.shipping_class, ShippingClass::kExpress);
  EXPECT_EQ(order.card_token, "tok");
  EXPECT_EQ(store_->read_review({"ord_00000000000000000000000000"}, deadline()).status().code(),
            absl::StatusCode::kNotFound);
}

TEST_F(Review, ApprovalStartsNewAttemptAndLease) {
  const ids::OrderId id = in_review();
  expire_leases();  // The checkout's lease expired long ago.
  const OrderForReview order = read_for_review(id);
  EXPECT_EQ(decide(approval(order)), 2);
  EXPECT_EQ(read(id).state, State::kSubmitting);
  EXPECT_EQ(read(id).revision, 4);
  EXPECT_TRUE(store_->take_over_expired(100, 5'000, 120'000, deadline())->empty())
      << "the approver holds the lease";
  EXPECT_TRUE(*store_->accept(id, 2, 7, std::string("\x01\x00", 2), deadline()));
}

TEST_F(Review, DeclinedOrderKeepsKeyAndOriginalResponse) {
  const Claim claimed = new_claim();
  const LeasedOrder leased = claim(claimed);
  Outcome waiting = outcome(leased, State::kInReview);
  waiting.response = {202, "the shopper's 202"};
  ASSERT_TRUE(write(waiting));
  EXPECT_TRUE(decide(rejection(read_for_review(leased.order_id))));
  const Order order = read(leased.order_id);
  EXPECT_EQ(order.state, State::kRejected);
  EXPECT_EQ(order.reason, kReasonReviewDeclined);
  const auto record = find(claimed);
  ASSERT_TRUE(record.has_value());
  EXPECT_EQ(decide_key(record->found).action, KeyAction::kReplay);
  EXPECT_EQ(record->response.status, 202);
  EXPECT_EQ(record->response.body, "the shopper's 202");
}

TEST_F(Review, OneOfConcurrentDecisionsWins) {
  const ids::OrderId id = in_review();
  const OrderForReview order = read_for_review(id);
  std::atomic<int> won{0};
  std::vector<std::thread> operators;
  operators.reserve(6);
  for (int at = 0; at < 6; ++at) {
    operators.emplace_back([&, approves = at % 2 == 0] {
      if (decide(approves ? approval(order) : rejection(order))) ++won;
    });
  }
  for (std::thread& each : operators) each.join();
  EXPECT_EQ(won, 1);
  EXPECT_EQ(read(id).revision, 4);
}

TEST_F(Review, DecisionFailsOnStaleRevisionOrDecidedOrder) {
  const ids::OrderId id = in_review();
  const OrderForReview order = read_for_review(id);
  ReviewDecision stale = approval(order);
  ++stale.revision;
  EXPECT_FALSE(decide(stale));
  EXPECT_TRUE(decide(rejection(order)));
  EXPECT_FALSE(decide(approval(order)));
  EXPECT_FALSE(decide(approval(read_for_review(id)))) << "the revision alone is not enough";
  EXPECT_EQ(read(id).state, State::kRejected);
}

TEST_F(Review, ReviewIsOverdueAfterFourDays) {
  const ids::OrderId old = in_review();
  advance_days(3);
  const ids::OrderId young = in_review();
  EXPECT_TRUE(store_->overdue_reviews(10, deadline())->empty());
  advance_days(1);
  const auto overdue = store_->overdue_reviews(10, deadline());
  ASSERT_OK(overdue);
  ASSERT_EQ(overdue->size(), 1u);
  EXPECT_EQ(overdue->front().order_id, old);
  EXPECT_EQ(read(young).state, State::kInReview);
}

// The approval's accept_before passed while the executor was unreachable.
TEST_F(Review, TakeoverOfApprovedOrderRenewsAcceptBefore) {
  const ids::OrderId approved = in_review();
  ReviewDecision decision = approval(read_for_review(approved));
  decision.accept_before_ms -= 1'000'000;
  ASSERT_TRUE(decide(decision));
  submitting();
  expire_leases();
  const base::WallMs later_ms = clock_.wall_ms() + 120'000;
  const auto taken = store_->take_over_expired(10, 5'000, later_ms, deadline());
  ASSERT_OK(taken);
  ASSERT_EQ(taken->size(), 2u);
  for (const TakenOverOrder& order : *taken) {
    const auto row = database().pool().query(
        {"SELECT (extract(epoch FROM accept_before) * 1000)::bigint AS ms FROM orders.orders "
         "WHERE order_id = $1"},
        {order.order_id.value}, deadline());
    EXPECT_EQ(order.accept_before_ms, row->row_or_die().int64("ms"))
        << "must be stored before sending";
    EXPECT_EQ(order.accept_before_ms, later_ms);
  }
}

}  // namespace
}  // namespace bookstore::orders
