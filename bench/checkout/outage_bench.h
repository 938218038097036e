#pragma once

#include "bench/checkout/checkout_bench.h"

namespace bookstore::bench {

// Runs `bench outage`, which measures checkout latency on a temporary platform while a service is
// down or hangs. Returns the same exit codes as bench_checkout().
int bench_outage(const BenchOptions& options);

}  // namespace bookstore::bench
