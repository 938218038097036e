#pragma once

#include <cstdint>
#include <filesystem>

namespace bookstore::bench {

struct BenchClockPairsOptions {
  int pairs = 8;                 // Must be even.
  double rate_per_s = 400;       // Offered load; chosen to saturate the host.
  int64_t load_s = 8;            // Duration of each run.
  int64_t connections_max = 64;  // Low enough to avoid load shedding.
  std::filesystem::path model;
  bool own_model = false;
  bool as_json = false;
};

// Runs `bench clock-pairs`, which compares throughput and CPU time per order with vector clocks on
// and off. Returns the exit code: 0 on success, 1 on error, 2 if an invariant is violated.
int bench_clock_pairs(const BenchClockPairsOptions& options);

}  // namespace bookstore::bench
