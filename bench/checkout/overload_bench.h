#pragma once

#include "bench/checkout/checkout_bench.h"

namespace bookstore::bench {

// `bench overload`: finds how many orders a second the platform completes at best, then offers 70 %
// of that, five times that, and 70 % again, `options.load_s` each and without a pause. Exit codes
// as bench_checkout's.
int bench_overload(const BenchOptions& options);

}  // namespace bookstore::bench
