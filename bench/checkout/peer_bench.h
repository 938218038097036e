#pragma once

#include "bench/checkout/checkout_bench.h"

namespace bookstore::bench {

inline constexpr int64_t kPeerRunS = 10;  // The default of `--seconds` with `--peer`.

struct PeerOptions {
  int pairs = 5;
  size_t clients = 64;  // Of the shop.
};

// Runs `bench checkout --peer`: pairs of a pgbench run and a closed-loop run of the shop,
// each of `options.load_s` seconds. Returns the exit code: 0 if all invariants hold, 1 on error, 2
// if an invariant is violated.
int bench_peer(const BenchOptions& options, const PeerOptions& peer);

}  // namespace bookstore::bench
