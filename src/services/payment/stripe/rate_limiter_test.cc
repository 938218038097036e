#include "payment/stripe/rate_limiter.h"

#include <gtest/gtest.h>

namespace bookstore::payment::stripe {
namespace {

TEST(StripeRateLimiter, OverloadServesTheHighestWaitingPriorityAtTheRate) {
  for (const int64_t rate : {1, 20, 80}) {
    for (const Priority highest : {Priority::kSettlement, Priority::kShopper}) {
      RateLimiter limiter(rate);
      int served_highest = 0, served_lower = 0;
      for (base::SteadyMs now_ms = 0; now_ms < 20'000; ++now_ms) {
        const int counts = now_ms >= 10'000 ? 1 : 0;  // After the initial burst.
        for (Priority lower : {Priority::kBackground, Priority::kShopper}) {
          if (lower > highest && limiter.take(lower, now_ms) == 0) served_lower += counts;
        }
        if (limiter.take(highest, now_ms) == 0) served_highest += counts;
      }
      EXPECT_EQ(served_highest, rate * 10);
      EXPECT_EQ(served_lower, 0) << rate;
    }
  }
}

TEST(StripeRateLimiter, IdleLimiterAdmitsEveryPriorityAndABurstOfHalfASecond) {
  EXPECT_EQ(RateLimiter(1).take(Priority::kBackground, 0), 0);
  RateLimiter limiter(20);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(limiter.take(Priority::kSettlement, 3'600'000), 0);
  EXPECT_EQ(limiter.take(Priority::kSettlement, 3'600'000), 50);
}

TEST(StripeRateLimiter, PauseAdmitsNothingAndSettlementsResumeFirst) {
  RateLimiter limiter(20);
  limiter.pause(2'000);
  EXPECT_EQ(limiter.take(Priority::kSettlement, 500), 1'500);
  EXPECT_GT(limiter.take(Priority::kShopper, 2'000), 0);
  EXPECT_EQ(limiter.take(Priority::kSettlement, 2'000), 0);
}

}  // namespace
}  // namespace bookstore::payment::stripe
