#include "base/concurrency/periodic_task.h"

#include <gtest/gtest.h>
#include <pthread.h>
#include <sys/resource.h>

#include <atomic>
#include <future>
#include <latch>

namespace bookstore::base {
namespace {

TEST(PeriodicTask, CallbackRepeatsAfterReturnedDelay) {
  const SystemClock clock;
  const SteadyMs start_ms = clock.steady_ms();
  std::latch three_runs(3);
  int runs = 0;
  PeriodicTask task;
  task.start({.initial_delay_ms = 5}, [&](std::stop_token) {
    three_runs.count_down();
    return ++runs < 3 ? 10 : PeriodicTask::kNever;
  });
  three_runs.wait();
  EXPECT_GE(clock.steady_ms() - start_ms, 25);
  task.stop();
  EXPECT_EQ(runs, 3);
}

TEST(PeriodicTask, StopDuringInitialDelaySkipsCallback) {
  int runs = 0;
  PeriodicTask task;
  task.start({.initial_delay_ms = PeriodicTask::kNever}, [&](std::stop_token) { return ++runs; });
  task.stop();
  EXPECT_EQ(runs, 0);
}

TEST(PeriodicTask, StopIsIdempotentAndAllowedBeforeStart) {
  PeriodicTask task;
  task.stop();
  task.start({}, [](std::stop_token) { return 0; });
  EXPECT_FALSE(task.stop_requested());
  task.stop();
  task.stop();
  task.wake();
  EXPECT_TRUE(task.stop_requested());
}

TEST(PeriodicTask, WakeAdvancesNextRunButNeverPostponesIt) {
  std::latch ran(1);
  PeriodicTask task;
  task.start({.initial_delay_ms = PeriodicTask::kNever}, [&](std::stop_token) {
    ran.count_down();
    return PeriodicTask::kNever;
  });
  task.wake(5);
  task.wake(PeriodicTask::kNever);
  ran.wait();
}

TEST(PeriodicTask, WakeDuringRunCausesAnotherRun) {
  std::latch two_runs(2);
  int runs = 0;
  PeriodicTask task;
  task.start({}, [&](std::stop_token) {
    if (++runs == 1) {
      task.wake();
      task.wake();
    }
    two_runs.count_down();
    return PeriodicTask::kNever;
  });
  two_runs.wait();
  task.stop();
  EXPECT_EQ(runs, 2);
}

TEST(PeriodicTask, WakeFromAnotherThreadIsNeverLost) {
  std::atomic<int> requested = 0;
  std::atomic<int> served = 0;
  PeriodicTask task;
  task.start({}, [&](std::stop_token) {
    served = requested.load();
    served.notify_one();
    return PeriodicTask::kNever;
  });
  for (int previous = 0; previous < 500; ++previous) {
    ++requested;
    task.wake();
    served.wait(previous);
  }
}

TEST(PeriodicTask, DestructorSignalsStopTokenAndWaitsForRun) {
  std::latch running(1);
  std::latch stopped(1);
  bool finished = false;
  {
    PeriodicTask task;
    task.start({}, [&](std::stop_token stop) {
      const std::stop_callback on_stop(stop, [&] { stopped.count_down(); });
      running.count_down();
      stopped.wait();
      finished = true;
      return 0;
    });
    running.wait();
  }
  EXPECT_TRUE(finished);
}

TEST(PeriodicTask, RequestStopDoesNotWaitForRun) {
  std::latch running(1);
  std::latch released(1);
  PeriodicTask task;
  task.start({}, [&](std::stop_token) {
    running.count_down();
    released.wait();
    EXPECT_TRUE(task.stop_requested());
    return 0;
  });
  running.wait();
  task.request_stop();
  released.count_down();
}

TEST(PeriodicTask, OptionsSetThreadNameAndNiceness) {
  std::promise<std::pair<std::string, int>> observed;
  auto result = observed.get_future();
  PeriodicTask task;
  task.start({.thread_name = "periodic", .niceness = 19}, [&](std::stop_token) {
    char name[16] = {};
    pthread_getname_np(pthread_self(), name, sizeof name);
    observed.set_value({name, ::getpriority(PRIO_PROCESS, 0)});
    return PeriodicTask::kNever;
  });
  EXPECT_EQ(result.get(), std::pair(std::string("periodic"), 19));
}

}  // namespace
}  // namespace bookstore::base
