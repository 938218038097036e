#pragma once

#include <cstdint>

namespace bookstore::bench {

struct BenchVerificationOptions {
  int64_t seconds = 5;
  int64_t in_flight = 128;
  bool as_json = false;
};

// Runs `bench verification`, which measures the CPU cost of the card and billing checks, and the
// gRPC throughput of one service process on one core under closed-loop load from another core.
// Returns the exit code: 0 on success, 1 on error, 2 if a call failed.
int bench_verification(const BenchVerificationOptions& options);

}  // namespace bookstore::bench
