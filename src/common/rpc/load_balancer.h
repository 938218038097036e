#pragma once

#include <cstddef>
#include <mutex>
#include <optional>
#include <span>

#include "base/clock.h"
#include "base/random.h"

namespace bookstore::rpc {

// Whether an instance is likely to respond, from worst to best.
enum class Availability { kDisconnected, kEjected, kAvailable };

// An instance that the load balancer can choose.
struct Candidate {
  bool would_admit = true;  // Whether its circuit breaker would admit a call.
  int in_flight = 0;        // This client's calls in flight to it.
  Availability availability = Availability::kAvailable;
};

// Returns the index of the candidate to call. Of the candidates with `would_admit`, those with the
// best availability are eligible. Samples two of them and takes the one with fewer calls in flight
// (power of two choices, Mitzenmacher 2001). A stalled instance accumulates calls, so it is avoided
// even before the first one times out.
//
// `avoid` is a candidate that has already failed this caller; it is chosen only if no other is
// eligible. If none is eligible, the choice is random. `candidates` must not be empty.
size_t choose(std::span<const Candidate> candidates, std::optional<size_t> avoid,
              base::Random& random);

// Excludes an instance from load balancing after a failure, until a health check or a call
// succeeds. Unlike a circuit breaker, it reacts to the first failure and does not probe with real
// calls. The first health check is due after 0.5 s. That delay doubles, up to 8 s, with each
// ejection since the last successful call. Thread-safe.
class Ejection {
 public:
  // Timeout of a health check, and the interval between two.
  static constexpr base::DurationMs kCheckIntervalMs = 1'000;

  void call_failed(base::SteadyMs now_ms);
  void call_succeeded();
  // Returns true if the caller must start a health check now.
  bool start_check(base::SteadyMs now_ms);
  void check_succeeded();
  bool ejected() const;

 private:
  mutable std::mutex mutex_;                   // Guards the members below.
  std::optional<base::SteadyMs> check_at_ms_;  // Set while the instance is ejected.
  int ejections_ = 0;
};

}  // namespace bookstore::rpc
