#include "checkout/outcome.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace bookstore::checkout {
namespace {

using orders::State;
using ::testing::HasSubstr;
using ::testing::Not;
using ResultKind = ValidationResult::Kind;

class OutcomeTest : public ::testing::Test {
 protected:
  CheckoutDecision decide_as(ResultKind kind, const std::string& code = "") {
    validation_.result.kind = kind;
    validation_.result.code = code;
    return decide({.order = order_,
                   .validation = validation_,
                   .customer_token = "cus.secret",
                   .trace_id = "t",
                   .traceparent = "parent"},
                  recorder_);
  }

  const orders::LeasedOrder order_{.order_id = {"ord_1"},
                                   .attempt = 2,
                                   .database_ms = 1'000,
                                   .lines = {{"dune", "Dune", 1, 1'299}},
                                   .total = {"EUR", 1'299},
                                   .customer = {"cus_1", 1}};
  ValidationReport validation_;
  causality::Recorder recorder_{"orchestrator-1"};
};

TEST_F(OutcomeTest, CustomerTokenIsReturnedButNotStored) {
  for (const ResultKind kind : {ResultKind::kAccept, ResultKind::kReview}) {
    const CheckoutDecision decision = decide_as(kind);
    EXPECT_THAT(decision.response.body, HasSubstr("cus.secret"));
    EXPECT_THAT(decision.outcome.response.body, Not(HasSubstr("cus.secret")));
    EXPECT_THAT(decision.outcome.submit_bytes, Not(HasSubstr("cus.secret")));
  }
}

TEST_F(OutcomeTest, OnlyOrderThatPassedAwaitsPaymentWithStoredSubmit) {
  for (const ResultKind kind : {ResultKind::kAccept, ResultKind::kReview}) {
    const orders::Outcome passed = decide_as(kind).outcome;
    EXPECT_EQ(passed.to, State::kAwaitingPayment);
    EXPECT_EQ(passed.needs_review, kind == ResultKind::kReview);
    EXPECT_NE(passed.submit_bytes, "");
  }
  for (const ResultKind kind : {ResultKind::kReject, ResultKind::kUnavailable}) {
    EXPECT_EQ(decide_as(kind, "card_declined").outcome.submit_bytes, "");
  }
}

// The reason determines whether the key can be retried immediately.
TEST_F(OutcomeTest, UnavailableServiceIsNotBusinessRejection) {
  const CheckoutDecision rejected = decide_as(ResultKind::kReject, "card_declined");
  EXPECT_EQ(rejected.outcome.reason, "card_declined");
  EXPECT_TRUE(rejected.outcome.policies.empty());
  const CheckoutDecision unavailable = decide_as(ResultKind::kUnavailable, "payment_unavailable");
  EXPECT_EQ(unavailable.outcome.to, State::kRejected);
  EXPECT_EQ(unavailable.outcome.reason, orders::kReasonUnavailable);
  EXPECT_EQ(unavailable.outcome.policies, (std::vector<std::string>{"payment_unavailable"}));
  EXPECT_EQ(unavailable.response.status, 503);
  EXPECT_THAT(unavailable.response.body, HasSubstr("/v1/orders/ord_1"));
}

// A retry after the default of one second would fail in the same way.
TEST_F(OutcomeTest, RetryAfterComesFromUnavailableService) {
  const auto after = [this](base::DurationMs retry_after_ms) {
    validation_.result.retry_after_ms = retry_after_ms;
    const Response response = decide_as(ResultKind::kUnavailable, "payment_unavailable").response;
    const std::map<std::string, std::string> headers(response.headers.begin(),
                                                     response.headers.end());
    return headers.at("Retry-After");
  };
  EXPECT_EQ(after(3'200), "4");
  EXPECT_EQ(after(0), "1") << "default when the service gives no delay";
}

TEST_F(OutcomeTest, StoredSubmitOfAcceptedOrderHasTraceparent) {
  contracts::executor::SubmitRequest stored;
  ASSERT_TRUE(stored.ParseFromString(decide_as(ResultKind::kAccept).outcome.submit_bytes));
  EXPECT_EQ(stored.traceparent(), "parent");
}

}  // namespace
}  // namespace bookstore::checkout
