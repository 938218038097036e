#pragma once

#include <cstdint>
#include <optional>

#include "base/clock.h"

namespace bookstore::resilience {

// Limits the work in progress while the CPU is the bottleneck (docs/adr/0102). Latency cannot tell
// a slow disk, which needs more concurrency, from a saturated CPU, which needs less. The signal is
// therefore the time for which a request's thread was runnable but not running.
//
// Work in progress is the running requests plus the backlog that finished requests have left to
// later stages. New requests get what the backlog leaves, so the later stages have priority. Not
// thread-safe.
class CpuLimit {
 public:
  // Requests that may always run, so that samples keep arriving.
  static constexpr int64_t kSlotsMin = 2;
  static constexpr int64_t kWorkMax = 256;

  // `timeout_ms` is that of one request.
  explicit CpuLimit(base::DurationMs timeout_ms) : timeout_ms_(timeout_ms) {}

  struct Sample {
    base::DurationMs duration_ms = 0;
    base::DurationMs cpu_wait_ms = 0;
  };
  // Records a finished request. `work` is the current work in progress.
  void record(Sample sample, int64_t work, base::SteadyMs now_ms);
  // Returns how many requests may run, or nullopt if recent requests have hardly waited for a CPU.
  std::optional<int64_t> slots(int64_t backlog, base::SteadyMs now_ms) const;

 private:
  const base::DurationMs timeout_ms_;
  double work_limit_ = kWorkMax;
  base::SteadyMs applies_until_ms_ = 0;
  base::SteadyMs window_started_ms_ = 0;
  int64_t samples_ = 0;
  Sample sum_;
};

}  // namespace bookstore::resilience
