#include "checkout/submission/clock_jump_guard.h"

#include <gtest/gtest.h>

namespace bookstore::checkout {
namespace {

constexpr base::DurationMs kHour = 3'600'000;

TEST(ClockJumpGuard, DetectsOnlyForwardJumps) {
  ClockJumpGuard clock;
  EXPECT_EQ(clock.time_since_jump_ms(50 * kHour, 0), INT64_MAX);
  EXPECT_EQ(clock.time_since_jump_ms(50 * kHour + 30'900, 30'000), INT64_MAX) << "small drift";
  EXPECT_EQ(clock.time_since_jump_ms(47 * kHour, 60'000), INT64_MAX) << "backward jump";
  EXPECT_EQ(clock.time_since_jump_ms(52 * kHour, 90'000), 0);
  EXPECT_EQ(clock.time_since_jump_ms(52 * kHour + 600'000, 690'000), 600'000);
  EXPECT_EQ(clock.time_since_jump_ms(60 * kHour, 700'000), 0) << "second jump";
}

}  // namespace
}  // namespace bookstore::checkout
