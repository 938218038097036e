#include "base/concurrency/worker_pool.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <latch>

namespace bookstore::base {
namespace {

TEST(WorkerPool, FullPoolRejectsNewTasksAndRunsAcceptedOnes) {
  std::atomic<int> ran{0};
  std::latch started(1), release(1);
  WorkerPool pool("test", 1, 2);
  ASSERT_TRUE(pool.try_submit([&] {
    started.count_down();
    release.wait();
    ++ran;
  }));
  started.wait();
  EXPECT_TRUE(pool.try_submit([&] { ++ran; }));
  EXPECT_TRUE(pool.try_submit([&] { ++ran; }));
  EXPECT_FALSE(pool.try_submit([&] { ++ran; }));
  EXPECT_EQ(pool.rejected(), 1u);
  release.count_down();
  pool.stop();
  EXPECT_EQ(ran, 3);
}

TEST(WorkerPool, CreatesThreadOnlyWhenNoneIsIdle) {
  WorkerPool pool("test", 3, 0);
  EXPECT_EQ(pool.threads(), 0u);
  for (int task = 0; task < 20; ++task) {
    std::latch ran(1);
    while (!pool.try_submit([&] { ran.count_down(); })) {  // Retry until a thread is idle again.
    }
    ran.wait();
  }
  EXPECT_LE(pool.threads(), 3u);

  std::latch busy(3), release(1);
  for (int task = 0; task < 3; ++task) {
    while (!pool.try_submit([&] {
      busy.count_down();
      release.wait();
    })) {
    }
  }
  busy.wait();
  EXPECT_EQ(pool.threads(), 3u) << "three tasks must run concurrently";
  EXPECT_FALSE(pool.try_submit([] { FAIL() << "a rejected task must not run"; }));
  release.count_down();
  pool.stop();
}

}  // namespace
}  // namespace bookstore::base
