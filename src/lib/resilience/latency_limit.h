#pragma once

#include <cstdint>

#include "base/clock.h"

namespace bookstore::resilience {

// Concurrency limit driven by end-to-end latency; used by Admission. It is meant for requests that
// queue in other processes, where queue time cannot be measured separately (compare AdaptiveLimit).
// After each window of at least 100 ms and 20 requests, a saturated limit rises (by up to 10%) if
// mean latency is below tolerated_ms() and falls (by up to 15%) if it is above. An unsaturated
// limit decays by 2%.
//
// The baseline, the normal latency, is learned only near the minimum limit, to which the limit
// returns when more concurrency is not needed or does not help. Rising or sustained load therefore
// cannot ratchet the baseline up, while a permanently slower dependency does raise it. Not
// thread-safe.
class LatencyLimit {
 public:
  struct Config {
    int64_t min = 40;  // Also the initial limit.
    int64_t max = 256;
    base::DurationMs min_tolerated_ms =
        50;  // Latency that is tolerated regardless of the baseline.
  };

  // CHECK-fails unless 0 < min <= max.
  explicit LatencyLimit(const Config& config);

  // Records a completed request. `saturated` is true if the limit is keeping other requests out.
  void record(base::DurationMs duration_ms, bool saturated, base::SteadyMs now_ms);
  int64_t value() const { return static_cast<int64_t>(limit_); }
  // Returns the mean latency above which the limit falls: 1.25 times the baseline, but at least
  // min_tolerated_ms.
  base::DurationMs tolerated_ms() const;

 private:
  struct Window {
    base::SteadyMs started_ms = 0;
    int64_t requests = 0;
    base::DurationMs duration_ms = 0;  // Sum over the window's requests.
    bool saturated = false;
  };
  void update_baseline(double sample_ms);
  void update_limit(double mean_ms, bool saturated);

  const Config config_;
  double limit_;
  double baseline_ms_ = 0;  // 0 until the first window has ended.
  Window window_;
};

}  // namespace bookstore::resilience
