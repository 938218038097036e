#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"

namespace bookstore::bench {

// Parameters of a closed-loop load.
struct ClosedLoopConfig {
  size_t clients = 1;
  base::DurationMs warm_up_ms = 0;  // Excluded from the results.
  base::DurationMs measured_ms = 0;
};

// Throughput and latency percentiles of the measured period.
struct LoadResult {
  double per_s = 0;
  double p50_ms = 0, p99_ms = 0;
  uint64_t responses = 0;  // Includes the warm-up.
};

// Starts one asynchronous call for `client`. Must call `done` exactly once, on any thread.
using CallFunction =
    std::function<void(size_t client, std::function<void(const absl::Status&)> done)>;

// Runs a closed-loop load for `bench cluster`: each client sends its next call as soon as the
// previous one returns, as in etcd's own benchmark. Stops at the first failed call and returns its
// error, because failures would distort the results.
absl::StatusOr<LoadResult> run_closed_loop(const ClosedLoopConfig& config,
                                           const CallFunction& call);

}  // namespace bookstore::bench
