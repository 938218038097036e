#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "base/random.h"

namespace bookstore::rpc {

// An instance that the load balancer can choose.
struct Candidate {
  bool would_admit = true;  // Whether its circuit breaker would admit a call.
  int in_flight = 0;        // This client's calls in flight to it.
};

// Returns the index of the candidate to call. Samples two eligible candidates (those with
// `would_admit`) and takes the one with fewer calls in flight (power of two choices, Mitzenmacher
// 2001). A stalled instance accumulates calls, so it is avoided before its breaker opens.
//
// `avoid` is a candidate that has already failed this caller; it is chosen only if no other is
// eligible. If none is eligible, the choice is random. `candidates` must not be empty.
size_t choose(std::span<const Candidate> candidates, std::optional<size_t> avoid,
              base::Random& random);

}  // namespace bookstore::rpc
