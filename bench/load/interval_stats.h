#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "bench/load/latency_histogram.h"

namespace bookstore::bench {

// Order counts and latencies for one time interval of a load, usually one second.
struct IntervalStats {
  uint64_t scheduled = 0;     // Orders scheduled to start in the interval.
  LatencyHistogram accepted;  // Latency until 202 of those that were accepted.
  uint64_t completed = 0;     // Orders completed in the interval, whenever they started.

  double p99_ms() const { return static_cast<double>(accepted.quantile_us(0.99)) / 1'000.0; }
};

// Returns the combined statistics of `intervals`.
IntervalStats merged(std::span<const IntervalStats> intervals);

// Returns the recovery time: the index of the first of two consecutive `seconds` in which all
// orders were accepted and p99 was at most twice that of `baseline`. Returns nullopt if there is no
// such pair.
std::optional<size_t> seconds_until_recovered(std::span<const IntervalStats> seconds,
                                              const IntervalStats& baseline);

}  // namespace bookstore::bench
