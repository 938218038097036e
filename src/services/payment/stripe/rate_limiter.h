#pragma once

#include <cstdint>

#include "base/clock.h"
#include "payment/provider.h"

namespace bookstore::payment::stripe {

// A token bucket that holds half a second of requests. A request of a lower priority must leave
// tokens in the bucket, so under overload the higher priorities are served first. The bucket is
// stored as the time at which it is full again (the generic cell rate algorithm of ITU-T I.371).
// Not thread-safe.
class RateLimiter {
 public:
  explicit RateLimiter(int64_t requests_per_second);  // Must be positive.

  // Takes a token and returns 0, or takes none and returns the time until one may be available.
  base::DurationMs take(Priority priority, base::SteadyMs now_ms);
  // Admits no request before `until_ms`, and restarts with an empty bucket. Call it after a 429.
  void pause(base::SteadyMs until_ms);

 private:
  const int64_t token_us_;
  const int64_t spare_tokens_;  // The capacity less one.
  int64_t full_at_us_ = 0;
};

}  // namespace bookstore::payment::stripe
