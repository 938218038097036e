#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>

#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "resilience/failure_policy.h"

namespace bookstore::resilience {

// How much a server takes at once: as much as keeps its threads busy, and no longer line than that.
// Who would only wait is refused while there is still time to ask elsewhere or later.
//
// It follows the gradient of Netflix's Gradient2, work / (waiting + work), but where that estimates
// what a call would take without a line from the past, which drifts up when the overload lasts, the
// line here is our own and both are measured. Pure: time comes in. Any thread.
class AdaptiveLimit {
 public:
  struct Config {
    int64_t min = 8;  // more than the threads, or they would pause between two calls
    int64_t max = 256;
    base::DurationMs tolerated_ms = 10;  // in line, whatever the work takes
    base::DurationMs window_ms = 100;    // between two judgements
    int64_t window_calls = 20;
  };
  // For a pool of so many threads and so long a line.
  static Config of_pool(size_t threads, size_t queue);

  explicit AdaptiveLimit(const Config& config);

  // False: refused. Orders find room where readers no longer do, and whatever others do, each kind
  // of work has a share of its own.
  bool enter(Work work);
  // Once for each that entered: this, or abandon() where it never began. A refusal is no quick
  // call.
  void abandon(Work work);
  void leave(Work work, base::DurationMs waited_ms, base::DurationMs worked_ms,
             base::SteadyMs now_ms);

  int64_t limit() const;

 private:
  void judge_locked(base::SteadyMs now_ms);

  const Config config_;
  mutable std::mutex mutex_;  // guards what follows
  double limit_;
  std::array<int64_t, kWorks.size()> inside_{};
  int64_t inside_all_ = 0;
  base::SteadyMs window_began_ms_ = 0;
  int64_t calls_ = 0;
  base::DurationMs waited_ms_ = 0, worked_ms_ = 0;
};

// Runs the task on the pool, within the limit. False: neither room nor a share; it is not run.
[[nodiscard]] bool submit_within(AdaptiveLimit& limit, base::WorkerPool& pool, Work work,
                                 const base::Clock& clock, std::function<void()> task);

}  // namespace bookstore::resilience
