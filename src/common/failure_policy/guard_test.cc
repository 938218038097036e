#include "failure_policy/guard.h"

#include <gtest/gtest.h>

namespace bookstore::failure_policy {
namespace {

using Outcome = resilience::CircuitBreaker::Outcome;

const FailurePolicy::Target kFraud{"fraud", TrafficClass::kCheckout};

class GuardTest : public ::testing::Test {
 protected:
  // Simulates one request to a target that is down. Returns the number of attempts.
  int attempts_for_one_request() {
    const auto admission = guard_.admit(2'000, false, now_ms_);
    if (!admission.permit) return 0;
    int calls = 1;
    while (guard_.may_retry(*admission.permit, calls - 1)) ++calls;
    guard_.breaker().report(*admission.permit, Outcome::kFailure, now_ms_, random_);
    return calls;
  }
  double mean_attempts_per_request(int requests, base::DurationMs pause_ms) {
    int calls = 0;
    for (int i = 0; i < requests; ++i, now_ms_ += pause_ms) calls += attempts_for_one_request();
    return static_cast<double>(calls) / requests;
  }

  ActivePolicy policies_;
  Guard guard_{kFraud, policies_};
  base::SeededRandom random_{1};
  base::SteadyMs now_ms_ = 1'000'000;
};

TEST_F(GuardTest, RetryBudgetLimitsAttemptsToFailingTarget) {
  // Requests are too rare to trip the breaker, so only the retry budget limits the attempts.
  EXPECT_LE(mean_attempts_per_request(100, 1'000), 1.2);
}

TEST_F(GuardTest, BreakerRejectsMostCallsToFailingTarget) {
  EXPECT_LE(mean_attempts_per_request(1'000, 10), 0.2);
}

TEST_F(GuardTest, AllowsConfiguredNumberOfRetries) {
  const auto admission = guard_.admit(2'000, false, now_ms_);
  EXPECT_TRUE(guard_.may_retry(*admission.permit, 0));
  EXPECT_TRUE(guard_.may_retry(*admission.permit, 1));
  EXPECT_FALSE(guard_.may_retry(*admission.permit, 2)) << "at most two retries per call";
}

TEST_F(GuardTest, TimeoutIsMinimumOfPolicyAndCallerDeadline) {
  FailurePolicy policy;
  policy.calls[kFraud].deadline_ms = 300;
  policy.calls[kFraud].min_remaining_ms = 20;
  policies_.use(policy);
  EXPECT_EQ(guard_.admit(2'000, false, now_ms_).timeout_ms, 300);
  EXPECT_EQ(guard_.admit(120, false, now_ms_).timeout_ms, 120);
  EXPECT_EQ(guard_.admit(2'000, true, now_ms_).timeout_ms, 2'000) << "a long poll is not capped";
  EXPECT_FALSE(guard_.admit(19, false, now_ms_).permit) << "less than min_remaining_ms remains";
}

TEST_F(GuardTest, OverrideSurvivesPolicyReloadUntilCleared) {
  policies_.set_override(kFraud, resilience::CircuitBreaker::Mode::kForcedOpen);
  EXPECT_FALSE(guard_.admit(2'000, false, now_ms_).permit);
  policies_.use({});
  EXPECT_FALSE(guard_.admit(2'000, false, now_ms_).permit);
  policies_.clear_override(kFraud);
  EXPECT_TRUE(guard_.admit(2'000, false, now_ms_).permit);
}

TEST_F(GuardTest, ConsensusCallsAreNeverRejected) {
  Guard peers({"executor", TrafficClass::kConsensus}, policies_);
  for (int i = 0; i < 100; ++i) {
    const auto admission = peers.admit(2'000, false, now_ms_);
    ASSERT_TRUE(admission.permit);
    peers.breaker().report(*admission.permit, Outcome::kFailure, now_ms_, random_);
  }
}

}  // namespace
}  // namespace bookstore::failure_policy
