#include "bench/load/interval_stats.h"

#include <vector>

#include "gtest/gtest.h"

namespace bookstore::bench {
namespace {

IntervalStats second_of(int accepted, int64_t each_ms) {
  IntervalStats second{.scheduled = 100};
  for (int i = 0; i < accepted; ++i) second.accepted.record(each_ms * 1'000);
  return second;
}

TEST(IntervalStats, RejectedOrdersDoNotLowerPercentiles) {
  const IntervalStats both = merged(std::vector{second_of(98, 10), second_of(2, 80)});
  EXPECT_EQ(both.scheduled, 200u);
  EXPECT_EQ(both.p99_ms(), 80);
}

TEST(IntervalStats, RecoveryRequiresTwoSecondsWithoutRejectionsOrHighLatency) {
  const IntervalStats good = second_of(100, 10), rejecting = second_of(99, 10),
                      slow = second_of(100, 21);
  EXPECT_EQ(seconds_until_recovered(std::vector{good, good}, good), 0u);
  EXPECT_EQ(seconds_until_recovered(std::vector{rejecting, good, slow, good, good}, good), 3u);
  EXPECT_EQ(seconds_until_recovered(std::vector{slow, rejecting, good}, good), std::nullopt);
}

}  // namespace
}  // namespace bookstore::bench
