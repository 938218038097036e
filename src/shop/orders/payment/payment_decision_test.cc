#include "orders/payment/payment_decision.h"

#include <gtest/gtest.h>

#include "orders/cards/card_budget.h"
#include "orders/order.h"

namespace bookstore::orders {
namespace {

TEST(PaymentDecision, AuthorisedOrderProceedsEvenAfterExpiry) {
  for (const bool expired : {false, true}) {
    EXPECT_EQ(decide_payment({Authorisation::kAuthorised, "", false, expired}).to,
              State::kSubmitting);
    EXPECT_EQ(decide_payment({Authorisation::kAuthorised, "", true, expired}).to, State::kInReview);
  }
}

TEST(PaymentDecision, OpenPaymentWaitsUntilExpiryAndThenCountsAsRefusal) {
  for (const auto open : {Authorisation::kPending, Authorisation::kActionRequired}) {
    EXPECT_EQ(decide_payment({open}).to, State::kAwaitingPayment);
    const PaymentDecision expired = decide_payment({.authorisation = open, .expired = true});
    EXPECT_EQ(expired.to, State::kRejected);
    EXPECT_EQ(expired.reason, kReasonPaymentAbandoned);
    EXPECT_TRUE(is_business_rejection(expired.reason));
    EXPECT_FALSE(expired.card_declined);
  }
}

TEST(PaymentDecision, DeclineShowsOnlySafeCodesAndIsReported) {
  for (const char* code : {"insufficient_funds", "authentication_failed"})
    EXPECT_EQ(decide_payment({Authorisation::kDeclined, code}).reason, code);
  for (const char* code : {"lost_card", "unavailable", "order_lost", ""}) {
    const PaymentDecision declined = decide_payment({Authorisation::kDeclined, code});
    EXPECT_EQ(reason_for_buyer(declined.reason), "card_declined") << code;
    EXPECT_TRUE(declined.card_declined);
  }
}

TEST(PaymentDecision, ProviderErrorIsNotHeldAgainstCardOrKey) {
  const PaymentDecision failed = decide_payment({Authorisation::kUnavailable});
  EXPECT_EQ(failed.to, State::kRejected);
  EXPECT_FALSE(is_business_rejection(failed.reason));
  EXPECT_FALSE(failed.card_declined);
}

TEST(PaymentDecision, PollDelayDoublesFromOneToThirtySeconds) {
  int64_t calls = 0;
  for (const base::DurationMs expected_ms : {1'000, 2'000, 4'000, 8'000, 16'000, 30'000, 30'000})
    EXPECT_EQ(payment_poll_delay_ms(++calls), expected_ms);
  EXPECT_EQ(payment_poll_delay_ms(INT64_MAX), 30'000);
}

}  // namespace
}  // namespace bookstore::orders
