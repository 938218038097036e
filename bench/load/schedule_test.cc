#include "bench/load/schedule.h"

#include <vector>

#include "gtest/gtest.h"

namespace bookstore::bench {
namespace {

std::vector<int> due_each_second(const Schedule& schedule) {
  std::vector<int> due(static_cast<size_t>(schedule.duration_ms / 1'000));
  for (size_t i = 0; i < schedule.orders(); ++i)
    ++due.at(static_cast<size_t>(schedule.due_us(i) / 1'000'000));
  return due;
}

TEST(Schedule, ConstantRateSchedulesSameCountEachSecond) {
  EXPECT_EQ(due_each_second({7, 3'000}), (std::vector{7, 7, 7}));
}

TEST(Schedule, ResumesBaseRateImmediatelyAfterBurst) {
  const Burst burst{.from_ms = 1'000, .duration_ms = 2'000, .rate_per_s = 50};
  EXPECT_EQ(due_each_second({7, 5'000, burst}), (std::vector{7, 50, 50, 7, 7}));
}

}  // namespace
}  // namespace bookstore::bench
