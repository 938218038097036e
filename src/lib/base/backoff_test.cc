#include "base/backoff.h"

#include <gtest/gtest.h>

#include <set>

namespace bookstore::base {
namespace {

TEST(Backoff, DelayDoublesUpToCap) {
  const Backoff backoff{.initial_ms = 100, .max_ms = 500};
  EXPECT_EQ(backoff.delay_ms(-1), 100);
  EXPECT_EQ(backoff.delay_ms(0), 100);
  EXPECT_EQ(backoff.delay_ms(1), 200);
  EXPECT_EQ(backoff.delay_ms(2), 400);
  EXPECT_EQ(backoff.delay_ms(3), 500);
  EXPECT_EQ(backoff.delay_ms(40), 500);
}

TEST(Backoff, CapBelowInitialDelayAppliesToFirstRetry) {
  EXPECT_EQ((Backoff{.initial_ms = 100, .max_ms = 60}.delay_ms(0)), 60);
}

TEST(Backoff, MultiplierSetsGrowthRate) {
  EXPECT_EQ((Backoff{.initial_ms = 10, .multiplier = 4}.delay_ms(3)), 640);
}

TEST(Backoff, ExtremeArgumentsDoNotOverflow) {
  constexpr int64_t kMax = std::numeric_limits<int64_t>::max();
  constexpr Backoff kSteep{.initial_ms = 1, .max_ms = kMax, .multiplier = 255};
  static_assert(kSteep.delay_ms(kMax) == Backoff::kLimitMs);
  static_assert(Backoff{.initial_ms = kMax, .max_ms = kMax}.delay_ms(1) == Backoff::kLimitMs);
  static_assert(Backoff{.initial_ms = 0}.delay_ms(kMax) == 0);
  SeededRandom random(1);
  EXPECT_GE(kSteep.delay_ms(kMax, {.above_percent = 255}, random), Backoff::kLimitMs);
}

TEST(Backoff, JitterCoversExactlyItsRangeAroundCappedDelay) {
  const Backoff backoff{.initial_ms = 4, .max_ms = 10};
  SeededRandom random(2);
  std::set<DurationMs> delays;
  for (int i = 0; i < 200; ++i) {
    delays.insert(backoff.delay_ms(5, {.below_percent = 20, .above_percent = 30}, random));
  }
  EXPECT_EQ(delays, (std::set<DurationMs>{8, 9, 10, 11, 12}));
}

TEST(Backoff, JitterBelowOneMillisecondLeavesDelayUnchanged) {
  SeededRandom random(3);
  EXPECT_EQ(Backoff{.initial_ms = 2}.delay_ms(0, {.below_percent = 20}, random), 2);
}

}  // namespace
}  // namespace bookstore::base
