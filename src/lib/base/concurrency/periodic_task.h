#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <limits>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "base/clock.h"

namespace bookstore::base {

// Runs a callback repeatedly on a dedicated thread. Each run returns the delay until the next one.
// Delays are measured with std::chrono::steady_clock.
//
// The destructor stops and joins the thread, so declare the task after every member that the
// callback uses. After start(), wake(), request_stop() and stop_requested() are thread-safe and may
// be called from the callback. No lock is held while the callback runs.
class PeriodicTask {
 public:
  // A delay that ends only when wake() is called.
  static constexpr DurationMs kNever = std::numeric_limits<DurationMs>::max();

  // Returns the delay from the end of this run to the start of the next; zero or less means
  // immediately. A long run should return early once the token reports a stop request.
  using Callback = std::function<DurationMs(std::stop_token)>;

  struct Options {
    std::string thread_name = {};     // At most 15 bytes. Empty keeps the inherited name.
    DurationMs initial_delay_ms = 0;  // Delay before the first run.
    int niceness = 0;                 // See setpriority(2). Zero keeps the inherited value.
  };

  // Starts the thread. Must be called at most once.
  void start(Options options, Callback callback);

  // Schedules a run within `delay_ms`, unless one is already due sooner. A call during a run causes
  // another run after it, so no wake-up is lost. Several calls may be served by one run.
  void wake(DurationMs delay_ms = 0);

  // Cancels future runs and signals the stop token without waiting for the current run.
  void request_stop() { thread_.request_stop(); }
  bool stop_requested() const { return thread_.get_stop_token().stop_requested(); }

  // Calls request_stop() and joins the thread, which waits for the current run without a timeout.
  // Idempotent, and a no-op before start(). Must not be called from the callback or from two
  // threads at once.
  void stop();

 private:
  using TimePoint = std::chrono::steady_clock::time_point;

  void run(const std::stop_token& stop, const Callback& callback);

  std::mutex mutex_;  // Guards next_run_.
  std::condition_variable_any rescheduled_;
  TimePoint next_run_ = TimePoint::max();
  std::jthread thread_;  // Declared last, so that it is joined first.
};

}  // namespace bookstore::base
