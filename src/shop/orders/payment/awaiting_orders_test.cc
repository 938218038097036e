#include "orders/payment/awaiting_orders.h"

#include <thread>

#include "postgres/listener.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

class AwaitingOrders : public OrdersStore {
 protected:
  static constexpr base::DurationMs kLongMs = 50'000;

  ids::OrderId awaiting() {
    Outcome checked =
        outcome(claim(new_claim("key" + std::to_string(++keys_))), State::kAwaitingPayment);
    EXPECT_TRUE(write(checked));
    sql("UPDATE orders.orders SET lease_until = now() WHERE payment_calls = 1");
    return checked.order_id;
  }
  static postgres::Pool& pool() { return database().pool(); }
  static std::vector<AwaitingOrder> lease(size_t woken_max = 10, size_t polls_max = 10) {
    return lease_awaiting_orders(pool(), woken_max, polls_max, kLongMs, deadline()).value();
  }
  static bool reschedule(const AwaitingOrder& order, base::DurationMs delay_ms = kLongMs) {
    return reschedule_payment(pool(), order, delay_ms, /*urgent=*/false, deadline()).value();
  }
  static bool mark(const ids::OrderId& id) {
    return mark_payment_due(pool(), id, deadline()).value();
  }
  bool end(const ids::OrderId& id, State to, const std::string& reason = "") {
    const ReviewDecision decision{
        .order_id = id, .to = to, .reason = reason, .submit_bytes = "submit"};
    return store_->end_payment_wait(decision, deadline()).value().has_value();
  }
};

TEST_F(AwaitingOrders, NewOrderIsLeasedOnceAndAgainOnlyAfterLeaseOrPause) {
  awaiting();
  ASSERT_EQ(lease().size(), 1u);
  EXPECT_TRUE(lease().empty());
  expire_leases();
  const auto second = lease();
  ASSERT_EQ(second.size(), 1u);
  EXPECT_FALSE(reschedule(second[0]));
  EXPECT_TRUE(lease().empty());
  sql("UPDATE orders.orders SET payment_due_at = now()");
  EXPECT_EQ(lease().at(0).wakeups, 0);
}

TEST_F(AwaitingOrders, WakeupDuringCallSurvivesCurrentAndFormerLeaseHolder) {
  const ids::OrderId id = awaiting();
  const AwaitingOrder former = lease().at(0);
  expire_leases();
  const AwaitingOrder current = lease().at(0);
  EXPECT_TRUE(mark(id));
  EXPECT_TRUE(reschedule(current));
  const AwaitingOrder woken = lease().at(0);
  EXPECT_TRUE(mark(id));
  EXPECT_FALSE(reschedule(former));
  EXPECT_TRUE(reschedule(woken));
  EXPECT_EQ(lease().at(0).wakeups, 1);
}

TEST_F(AwaitingOrders, NewOrderIsLeasedAlthoughOlderPollsAreDue) {
  for (int i = 0; i < 3; ++i) awaiting();
  for (const AwaitingOrder& order : lease()) reschedule(order, 0);
  const ids::OrderId newest = awaiting();
  const auto leased = lease(1, 0);
  ASSERT_EQ(leased.size(), 1u);
  EXPECT_EQ(leased[0].order_id, newest);
  EXPECT_EQ(lease(10, 2).size(), 2u);
}

TEST_F(AwaitingOrders, UrgentOrderIsLeasedBeforePollsButOnlyAfterItsPause) {
  awaiting();
  EXPECT_FALSE(reschedule_payment(pool(), lease().at(0), kLongMs, true, deadline()).value());
  EXPECT_TRUE(lease().empty());
  sql("UPDATE orders.orders SET payment_due_at = now()");
  EXPECT_EQ(lease(1, 0).size(), 1u);
}

TEST_F(AwaitingOrders, RequestKeepsItsLeaseUntilItReschedules) {
  const LeasedOrder order = claim(new_claim());
  ASSERT_TRUE(write(outcome(order, State::kAwaitingPayment)));
  EXPECT_TRUE(lease().empty());
  EXPECT_TRUE(reschedule({.order_id = order.order_id, .calls = 1, .wakeups = 1}, 0));
  EXPECT_EQ(lease().size(), 1u);
}

TEST_F(AwaitingOrders, ExactlyOneOfConcurrentResultsIsAppliedToEachOrder) {
  std::vector<ids::OrderId> ids(8);
  for (ids::OrderId& id : ids) id = awaiting();
  std::vector<std::jthread> callers;
  for (const ids::OrderId& id : ids) {
    for (const State to : {State::kSubmitting, State::kInReview}) {
      callers.emplace_back([this, id, to] {
        const bool won = end(id, to);
        EXPECT_EQ(read(id).state == to, won);
      });
    }
  }
}

TEST_F(AwaitingOrders, OnlyFirstResultEndsTheWait) {
  const ids::OrderId id = awaiting();
  EXPECT_TRUE(end(id, State::kRejected, "payment_abandoned"));
  EXPECT_FALSE(end(id, State::kSubmitting));
  EXPECT_FALSE(mark(id));
  EXPECT_EQ(read(id).reason, "payment_abandoned");
  EXPECT_TRUE(lease().empty());
}

TEST_F(AwaitingOrders, AuthorisedOrderSendsNoNotification) {
  auto listener = postgres::Listener::open(database().conninfo(), {"order_changed"},
                                           database().clock(), deadline())
                      .value();
  const ids::OrderId authorised = awaiting(), declined = awaiting();
  ASSERT_TRUE(end(authorised, State::kSubmitting));
  ASSERT_TRUE(end(declined, State::kRejected, "card_declined"));
  EXPECT_EQ(listener->wait(deadline()).value().value().payload, declined.value);
}

TEST_F(AwaitingOrders, TakeoverOfAuthorisedOrderStoresNewAcceptBefore) {
  const ids::OrderId id = awaiting();
  ASSERT_TRUE(end(id, State::kSubmitting));
  EXPECT_EQ(
      store_->take_over_expired(1, kLongMs, 777'000, deadline()).value().at(0).accept_before_ms,
      777'000);
  EXPECT_EQ(pool()
                .query({"SELECT FROM orders.orders WHERE accept_before = to_timestamp(777)"}, {},
                       deadline())
                ->rows(),
            1u);
}

TEST_F(AwaitingOrders, ReviewAfterAuthorisationEndsAfterFourDays) {
  ASSERT_TRUE(end(awaiting(), State::kInReview));
  sql("UPDATE orders.orders SET review_until = review_until - interval '95 hours'");
  EXPECT_TRUE(store_->overdue_reviews(1, deadline()).value().empty());
  sql("UPDATE orders.orders SET review_until = review_until - interval '2 hours'");
  EXPECT_EQ(store_->overdue_reviews(1, deadline()).value().size(), 1u);
}

TEST_F(AwaitingOrders, SecondReadWithinOneSecondIsNotReserved) {
  const ids::OrderId id = awaiting();
  const auto reserved_with_last_read = [&](const std::string& time) {
    sql("UPDATE orders.orders SET payment_read_at = " + time);
    return reserve_payment_read(pool(), id, deadline()).value().has_value();
  };
  EXPECT_TRUE(reserved_with_last_read("NULL"));
  EXPECT_TRUE(reserved_with_last_read("now() - interval '1 second'"));
  EXPECT_TRUE(reserved_with_last_read("now() + interval '1 hour'")) << "the clock was set back";
  EXPECT_FALSE(reserved_with_last_read("now() + interval '50 seconds'"));
}

TEST_F(AwaitingOrders, OldestOrdersExpireAboveTheLimit) {
  const ids::OrderId oldest = awaiting();
  awaiting();
  for (const AwaitingOrder& order : lease()) reschedule(order);
  const PaymentBacklog backlog = trim_payment_backlog(pool(), 1, deadline()).value();
  EXPECT_EQ(backlog.orders, 2);
  EXPECT_EQ(backlog.expired_early, 1);
  const auto due = lease();
  ASSERT_EQ(due.size(), 1u);
  EXPECT_EQ(due[0].order_id, oldest);
  EXPECT_TRUE(due[0].expired);
}

TEST_F(AwaitingOrders, PollThatClockJumpPostponedIsDueAgain) {
  awaiting();
  reschedule(lease().at(0));
  sql("UPDATE orders.orders SET payment_due_at = now() + interval '1 hour', "
      "lease_until = now() + interval '1 hour'");
  ASSERT_OK(trim_payment_backlog(pool(), 10, deadline()));
  EXPECT_EQ(lease().size(), 1u);
}

}  // namespace
}  // namespace bookstore::orders
