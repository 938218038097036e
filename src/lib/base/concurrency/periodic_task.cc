#include "base/concurrency/periodic_task.h"

#include <pthread.h>
#include <sys/resource.h>

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace bookstore::base {
namespace {

// Limits the delay to 100 years, which still fits the clock's 64-bit nanosecond count.
std::chrono::steady_clock::time_point steady_time_after(DurationMs delay_ms) {
  constexpr DurationMs kMaxDelayMs = DurationMs{100} * 365 * 24 * 3'600'000;
  return std::chrono::steady_clock::now() +
         std::chrono::milliseconds(std::clamp<DurationMs>(delay_ms, 0, kMaxDelayMs));
}

}  // namespace

void PeriodicTask::start(Options options, Callback callback) {
  wake(options.initial_delay_ms);
  // The lock delays the first run until thread_ is assigned, because the callback may read it.
  const std::lock_guard lock(mutex_);
  BOOKSTORE_CHECK(!thread_.get_stop_token().stop_possible(), "PeriodicTask is started twice");
  thread_ = std::jthread([this, options = std::move(options),
                          callback = std::move(callback)](const std::stop_token& stop) {
    if (!options.thread_name.empty()) {
      pthread_setname_np(pthread_self(), options.thread_name.c_str());
    }
    // On Linux, this affects only the calling thread.
    if (options.niceness != 0) ::setpriority(PRIO_PROCESS, 0, options.niceness);
    run(stop, callback);
  });
}

void PeriodicTask::wake(DurationMs delay_ms) {
  const TimePoint requested = steady_time_after(delay_ms);
  const std::lock_guard lock(mutex_);
  if (requested >= next_run_) return;
  next_run_ = requested;
  rescheduled_.notify_one();
}

void PeriodicTask::stop() {
  request_stop();
  if (thread_.joinable()) thread_.join();
}

void PeriodicTask::run(const std::stop_token& stop, const Callback& callback) {
  std::unique_lock lock(mutex_);
  while (!stop.stop_requested()) {
    if (const TimePoint due = next_run_; std::chrono::steady_clock::now() < due) {
      rescheduled_.wait_until(lock, stop, due, [&] { return next_run_ < due; });
      continue;
    }
    next_run_ = TimePoint::max();
    lock.unlock();
    wake(callback(stop));
    lock.lock();
  }
}

}  // namespace bookstore::base
