#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "bench/load/latency_histogram.h"

namespace bookstore::bench {

// What happened in some time of a load.
struct Stretch {
  uint64_t due = 0;           // orders whose intended start lies in it
  LatencyHistogram accepted;  // of those, from there to their 202
  uint64_t completed = 0;     // in it, whenever they were due

  double p99_ms() const { return static_cast<double>(accepted.quantile_us(0.99)) / 1'000.0; }
};

Stretch joined(std::span<const Stretch> stretches);

// How many of `seconds` pass before two in a row are as `usual` was: everybody accepted, and the
// p99 at most twice as long. Nothing: it never was.
std::optional<size_t> seconds_until_normal(std::span<const Stretch> seconds, const Stretch& usual);

}  // namespace bookstore::bench
