#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "base/clock.h"

// Detects that this process hangs, which only a restart repairs. Event loops and worker pools
// register themselves. Overload and the state of a dependency must not fail a check. All times are
// those of SystemClock, and everything here is thread-safe.
namespace bookstore::base {

// Returns the reason of the first check that fails at `now_ms`, or an empty string.
std::string liveness_failure(SteadyMs now_ms = SystemClock().steady_ms());

// Adds a check to liveness_failure() for the lifetime of this object.
class LivenessCheck {
 public:
  // Returns a reason or an empty string. It runs under a process-wide lock, so it must not block.
  using Callback = std::function<std::string(SteadyMs now_ms)>;

  explicit LivenessCheck(Callback callback);
  ~LivenessCheck();
  LivenessCheck(const LivenessCheck&) = delete;
  LivenessCheck& operator=(const LivenessCheck&) = delete;

 private:
  const Callback callback_;
};

// The check of an event loop, which must call ran() every few seconds even while it is idle.
class EventLoopWatch {
 public:
  static constexpr DurationMs kStalledMs = 10'000;

  // `name` must be a literal, such as "HTTP".
  explicit EventLoopWatch(const char* name);

  // The check applies from the first call until stopped().
  void ran() { ran_ms_ = SystemClock().steady_ms(); }
  void stopped() { ran_ms_ = kNotRunning; }
  std::string failure(SteadyMs now_ms = SystemClock().steady_ms()) const;

 private:
  static constexpr SteadyMs kNotRunning = INT64_MAX;

  const char* const name_;
  std::atomic<SteadyMs> ran_ms_ = kNotRunning;
  const LivenessCheck check_;
};

}  // namespace bookstore::base
