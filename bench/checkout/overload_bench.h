#pragma once

#include "bench/checkout/checkout_bench.h"

namespace bookstore::bench {

// Runs `bench overload`. Finds the platform's peak throughput, then offers 70 %, 500 % and 70 % of
// it in three consecutive phases of `options.load_s` seconds each. Returns the same exit codes as
// bench_checkout().
int bench_overload(const BenchOptions& options);

}  // namespace bookstore::bench
