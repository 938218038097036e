#include "base/concurrency/liveness.h"

#include <gtest/gtest.h>

#include <latch>

#include "base/concurrency/worker_pool.h"

namespace bookstore::base {
namespace {

std::string failure_in(DurationMs duration_ms) {
  return liveness_failure(SystemClock().steady_ms() + duration_ms);
}

TEST(Liveness, EventLoopFailsTenSecondsAfterItsLastRun) {
  const SteadyMs before_ms = SystemClock().steady_ms();
  EventLoopWatch loop("test");
  EXPECT_EQ(failure_in(60'000), "") << "start-up is exempt";
  loop.ran();
  EXPECT_EQ(liveness_failure(before_ms + 9'999), "");
  EXPECT_TRUE(failure_in(10'000).starts_with("the test event loop has not run"));
  loop.stopped();
  EXPECT_EQ(failure_in(60'000), "");
}

TEST(Liveness, PoolFailsOnlyIfEveryWorkerIsFarPastItsDeadline) {
  std::latch started(2), released(1);
  WorkerPool pool("test", 2, 0);
  EXPECT_EQ(failure_in(600'000), "");
  for (const DurationMs timeout_ms : {1'000, 100'000}) {
    ASSERT_TRUE(pool.try_submit([&, timeout_ms] {
      WorkerPool::set_task_timeout(timeout_ms);
      started.count_down();
      released.wait();
    }));
  }
  started.wait();
  EXPECT_EQ(failure_in(101'000), "");
  EXPECT_TRUE(failure_in(130'000).starts_with("all 'test' workers"));
  released.count_down();
  pool.stop();
  EXPECT_EQ(failure_in(600'000), "");
}

}  // namespace
}  // namespace bookstore::base
