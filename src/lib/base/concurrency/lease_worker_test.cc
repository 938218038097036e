#include "base/concurrency/lease_worker.h"

#include <gtest/gtest.h>

#include <latch>

#include "base/concurrency/mailbox.h"

namespace bookstore::base {
namespace {

TEST(LeaseWorker, BlockedItemDelaysNoOther) {
  constexpr int kItems = 100;
  std::latch others(kItems - 1);
  int next = 0;
  LeaseWorker worker({{"test", 2}});
  worker.start({}, [&] {
    while (next < kItems && worker.free_threads() > 0) {
      worker.dispatch([&others, item = next++] {
        item == 0 ? others.wait() : others.count_down();
        return 0;
      });
    }
    return PeriodicTask::kNever;
  });
  others.wait();
  worker.stop();
  EXPECT_EQ(worker.in_progress(), 0u);
}

TEST(LeaseWorker, FullLaneSkipsItemsAndLeavesOtherLaneFree) {
  std::latch polled(1), released(1);
  std::atomic<int> processed = 0;
  const auto process = [&] {
    released.wait();
    ++processed;
    return PeriodicTask::kNever;
  };
  LeaseWorker worker({{"first", 3}, {"second", 2}});
  worker.start({}, [&] {
    for (int i = 0; i < 3; ++i) worker.dispatch(process, 1);
    polled.count_down();
    return PeriodicTask::kNever;
  });
  polled.wait();
  EXPECT_EQ(worker.free_threads(0), 3u);
  EXPECT_EQ(worker.free_threads(1), 0u);
  released.count_down();
  worker.stop();
  EXPECT_EQ(processed, 2);
}

TEST(LeaseWorker, WakeCausesPollEvenBeforeStart) {
  Mailbox<int> polls;
  LeaseWorker worker({{"test", 1}});
  worker.wake();
  worker.start({.initial_delay_ms = PeriodicTask::kNever}, [&polls, count = 0]() mutable {
    polls.put(++count);
    return PeriodicTask::kNever;
  });
  EXPECT_EQ(polls.take(), 1);
  worker.wake();
  EXPECT_EQ(polls.take(), 2);
}

}  // namespace
}  // namespace bookstore::base
