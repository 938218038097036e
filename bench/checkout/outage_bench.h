#pragma once

#include "bench/checkout/checkout_bench.h"

namespace bookstore::bench {

// `bench outage`: what shoppers pay for a service that is dead or hangs, on a platform of its own.
// Exit codes as bench_checkout().
int bench_outage(const BenchOptions& options);

}  // namespace bookstore::bench
