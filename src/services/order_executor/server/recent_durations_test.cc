#include "order_executor/server/recent_durations.h"

#include <gtest/gtest.h>

namespace bookstore::order_executor {
namespace {

TEST(RecentDurations, TwoOutliersAreNeverASustainedMedian) {
  RecentDurations durations;
  for (const base::DurationMs duration_ms : {900, 800, 2, 3}) {
    durations.add(duration_ms, 0);
    EXPECT_FALSE(durations.summary(0).sustained);
  }
  durations.add(1, 0);
  EXPECT_TRUE(durations.summary(0).sustained);
  EXPECT_EQ(durations.summary(0).median_ms, 3);
}

TEST(RecentDurations, FollowsAChangeWithinFiveOperationsAndExpires) {
  RecentDurations durations;
  for (int i = 0; i < 100; ++i) durations.add(1, 0);
  for (int i = 0; i < 5; ++i) durations.add(300, 0);
  EXPECT_EQ(durations.summary(59'999).median_ms, 300);
  EXPECT_EQ(durations.summary(60'000).median_ms, 0);
}

}  // namespace
}  // namespace bookstore::order_executor
