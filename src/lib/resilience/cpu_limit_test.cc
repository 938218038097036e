#include "resilience/cpu_limit.h"

#include <gtest/gtest.h>

namespace bookstore::resilience {
namespace {

class CpuLimitTest : public ::testing::Test {
 protected:
  static constexpr base::DurationMs kTimeoutMs = 8'000;

  void record(int requests, CpuLimit::Sample sample, int64_t work = 40) {
    for (int i = 0; i < requests; ++i) limit_.record(sample, work, now_ms_ += 100);
  }
  std::optional<int64_t> slots(int64_t backlog = 0) const { return limit_.slots(backlog, now_ms_); }

  CpuLimit limit_{kTimeoutMs};
  base::SteadyMs now_ms_ = 0;
};

TEST_F(CpuLimitTest, SlowDiskOnBusyHostIsNotLimited) {
  record(100, {.duration_ms = 3'000, .cpu_wait_ms = 100});
  EXPECT_EQ(slots(/*backlog=*/1'000), std::nullopt);
}

TEST_F(CpuLimitTest, ConvergesToTheToleratedWait) {
  for (int i = 0; i < 100; ++i) {
    const int64_t work = slots().value_or(100);
    record(1, {.duration_ms = 50 * work, .cpu_wait_ms = 10 * work}, work);
  }
  EXPECT_EQ(slots(), 40);
}

TEST_F(CpuLimitTest, BacklogTakesSlotsFromNewRequests) {
  record(10, {.duration_ms = 80, .cpu_wait_ms = 20});
  EXPECT_EQ(slots(CpuLimit::kWorkMax - 10), 10);
  EXPECT_EQ(slots(10'000), CpuLimit::kSlotsMin);
}

TEST_F(CpuLimitTest, TimeoutsLowerTheLimitUntilRequestsSucceed) {
  record(10, {.duration_ms = kTimeoutMs});
  EXPECT_LT(slots().value(), 30);
  record(5, {.duration_ms = 3'000});
  EXPECT_NE(slots(), std::nullopt) << "one window must not end the limit";
  record(20, {.duration_ms = 3'000});
  EXPECT_EQ(slots(), std::nullopt);
}

TEST_F(CpuLimitTest, EndsWithoutSamples) {
  record(10, {.duration_ms = 3'000, .cpu_wait_ms = 1'000});
  ASSERT_NE(slots(), std::nullopt);
  now_ms_ += kTimeoutMs;
  EXPECT_EQ(slots(), std::nullopt);
}

}  // namespace
}  // namespace bookstore::resilience
