#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>

#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "failure_policy/failure_policy.h"

namespace bookstore::failure_policy {

// Adaptive concurrency limit for a server's worker pool. It admits enough calls to keep the threads
// busy and sheds the rest early, while the caller still has time to retry elsewhere or later.
//
// The limit follows the gradient of Netflix's Gradient2: service time / (queue time + service
// time). Gradient2 estimates the no-load latency from history, which drifts upwards under sustained
// overload. Here the queue is local, so both times are measured directly.
//
// Callers pass in the current time. Thread-safe.
class AdaptiveLimit {
 public:
  struct Config {
    // Bounds, inclusive, of the limit on queued plus running calls. The limit starts at `max`.
    int64_t min = 8;  // Above the thread count, so that threads do not idle between calls.
    int64_t max = 256;
    base::DurationMs tolerated_queue_ms = 10;  // Queue time that never lowers the limit.
    base::DurationMs window_ms = 100;          // Minimum time between two updates of the limit.
    // Minimum number of calls between two updates.
    int64_t window_calls = 20;
  };
  // Returns the configuration for a pool with `threads` threads and `queue` queue slots: `max` is
  // their sum, and `min` is twice the threads but at most `max`.
  static Config for_pool(size_t threads, size_t queue);

  explicit AdaptiveLimit(const Config& config);

  // Takes a slot, or returns false if the call must be shed. Checkout and execution calls are
  // admitted while all calls in flight are below 150% of the limit, other calls below 100%. Beyond
  // that, a class is still admitted while its own calls are below a reserved share of the limit:
  // 80% for checkout and for execution, 15% for browse, 5% otherwise, and at least one call.
  bool try_acquire(TrafficClass traffic_class);
  // After a successful try_acquire(), call exactly one of these two. abandon() is for a call that
  // never started: it records no sample, because a rejection must not count as a fast call.
  void abandon(TrafficClass traffic_class);
  void release(TrafficClass traffic_class, base::DurationMs queue_ms, base::DurationMs service_ms,
               base::SteadyMs now_ms);

  int64_t limit() const;

 private:
  void update_limit_locked(base::SteadyMs now_ms);

  const Config config_;
  mutable std::mutex mutex_;  // Guards the members below.
  double limit_;
  std::array<int64_t, kTrafficClasses.size()> in_flight_{};
  int64_t total_in_flight_ = 0;
  base::SteadyMs window_started_ms_ = 0;
  int64_t calls_ = 0;
  base::DurationMs queue_ms_ = 0, service_ms_ = 0;
};

// Runs `task` on `pool` under `limit` and records its queue and service time. Returns false without
// running it if the limit or the pool rejects it. `limit` and `clock` must outlive the task.
[[nodiscard]] bool submit_within(AdaptiveLimit& limit, base::WorkerPool& pool,
                                 TrafficClass traffic_class, const base::Clock& clock,
                                 std::function<void()> task);

}  // namespace bookstore::failure_policy
