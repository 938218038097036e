#include "checkout/outcome.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace bookstore::checkout {
namespace {

using orders::State;
using ::testing::HasSubstr;
using ::testing::Not;
using PlanKind = PlanResult::Kind;

class OutcomeTest : public ::testing::Test {
 protected:
  Decided decide_as(PlanKind kind, const std::string& code = "") {
    checked_.result.kind = kind;
    checked_.result.code = code;
    return decide({.order = order_,
                   .checked = checked_,
                   .accept_before_ms = 5'000,
                   .customer_token = "cus.secret",
                   .trace_id = "t"},
                  recorder_);
  }

  const orders::Held order_{.order_id = {"ord_1"},
                            .attempt = 2,
                            .database_ms = 1'000,
                            .lines = {{"dune", "Dune", 1, 1'299}},
                            .total = {"EUR", 1'299},
                            .customer = {"cus_1", 1}};
  Checked checked_;
  causality::Recorder recorder_{"orchestrator-1"};
};

TEST_F(OutcomeTest, CustomerTokenIsReturnedButNotStored) {
  for (const PlanKind kind : {PlanKind::kAccept, PlanKind::kReview}) {
    const Decided decided = decide_as(kind);
    EXPECT_THAT(decided.answer.body, HasSubstr("cus.secret"));
    EXPECT_THAT(decided.outcome.answer.body, Not(HasSubstr("cus.secret")));
    EXPECT_THAT(decided.outcome.submit_bytes, Not(HasSubstr("cus.secret")));
  }
}

// A takeover resends the stored bytes, so they must equal the first Submit.
TEST_F(OutcomeTest, SubmitRequestIsStoredOnlyForAcceptedOrder) {
  const Decided accepted = decide_as(PlanKind::kAccept);
  EXPECT_EQ(accepted.outcome.to, State::kSubmitting);
  EXPECT_EQ(accepted.outcome.submit_bytes, accepted.submit.SerializeAsString());
  EXPECT_EQ(accepted.submit.accept_before_ms(), accepted.outcome.accept_before_ms);
  EXPECT_EQ(accepted.submit.clock(), accepted.outcome.clock);
  for (const PlanKind kind : {PlanKind::kReview, PlanKind::kReject, PlanKind::kUnavailable}) {
    EXPECT_EQ(decide_as(kind, "card_declined").outcome.submit_bytes, "");
  }
}

// The reason determines whether the key can be retried immediately.
TEST_F(OutcomeTest, UnavailableServiceIsNotBusinessRejection) {
  const Decided refused = decide_as(PlanKind::kReject, "card_declined");
  EXPECT_EQ(refused.outcome.reason, "card_declined");
  EXPECT_TRUE(refused.outcome.policies.empty());
  const Decided away = decide_as(PlanKind::kUnavailable, "payment_unavailable");
  EXPECT_EQ(away.outcome.to, State::kRejected);
  EXPECT_EQ(away.outcome.reason, orders::kReasonUnavailable);
  EXPECT_EQ(away.outcome.policies, (std::vector<std::string>{"payment_unavailable"}));
  EXPECT_EQ(away.answer.status, 503);
  EXPECT_THAT(away.answer.body, HasSubstr("/v1/orders/ord_1"));
}

// A retry after the default of one second would fail in the same way.
TEST_F(OutcomeTest, RetryAfterComesFromUnavailableService) {
  const auto after = [this](base::DurationMs retry_after_ms) {
    checked_.result.retry_after_ms = retry_after_ms;
    const Answer answer = decide_as(PlanKind::kUnavailable, "payment_unavailable").answer;
    const std::map<std::string, std::string> headers(answer.headers.begin(), answer.headers.end());
    return headers.at("Retry-After");
  };
  EXPECT_EQ(after(3'200), "4");
  EXPECT_EQ(after(0), "1") << "default when the service gives no delay";
}

}  // namespace
}  // namespace bookstore::checkout
