#pragma once

#include <cstdint>

namespace bookstore::bench {

struct BenchClocksOptions {
  int64_t rpcs = 500'000;
  int64_t orders = 1'000'000;
  int64_t orders_per_s = 5'000;  // In simulated time.
  int64_t tombstone_s = 20;
  bool as_json = false;
};

// Runs `bench clocks`, which measures in one process the vector clock cost of a call and whether
// the memory of a checkers::OrderRegistry stays bounded. Returns the exit code: 0 if it does, 2 if
// not.
int bench_clocks(const BenchClocksOptions& options);

}  // namespace bookstore::bench
