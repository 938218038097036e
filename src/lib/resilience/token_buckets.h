#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "base/clock.h"

namespace bookstore::resilience {

// The parameters of a token bucket.
struct Rate {
  int64_t per_minute = 0;  // Tokens added per minute. 0 disables the limit.
  int64_t burst = 1;       // Capacity in tokens.
};

// One token bucket per client, in a table of fixed size (1 MiB). A bucket is stored as the time at
// which it is full again (the generic cell rate algorithm of ITU-T I.371).
//
// The table is set-associative. A new client replaces the fullest bucket of its set and inherits
// that bucket's level, as in the Space-Saving algorithm (Metwally et al., 2005). Eviction therefore
// never gives a client more tokens. New clients start with fewer tokens only while all clients
// together take more than kBuckets times the rate. Not thread-safe.
class TokenBuckets {
 public:
  static constexpr size_t kBuckets = 65'536;

  explicit TokenBuckets(Rate rate);

  // Takes `tokens`, but at most the burst, from the client's bucket and returns 0. If it has too
  // few, takes nothing and returns the time until it has enough. `client` must be a keyed hash, so
  // that an attacker cannot choose a set.
  base::DurationMs take(uint64_t client, int64_t tokens, base::SteadyMs now_ms);

  // For failures or other costs that are known only afterwards. wait_ms() returns the time until
  // the client has a token. It is 0 for a client that is not in the table, so that other clients'
  // charges cannot block it. charge() takes `tokens` even if the bucket has too few, which leaves
  // a debt. Debts add up, but a new client inherits none.
  base::DurationMs wait_ms(uint64_t client, base::SteadyMs now_ms) const;
  void charge(uint64_t client, int64_t tokens, base::SteadyMs now_ms);

 private:
  struct Bucket {
    uint64_t client = 0;
    int64_t full_at_us = 0;
  };
  static constexpr size_t kBucketsPerSet = 8;
  using Set = std::array<Bucket, kBucketsPerSet>;

  // Returns the client's bucket, or else the one that it would replace.
  Bucket& bucket_for(uint64_t client);
  int64_t token_us() const { return 60'000'000 / rate_.per_minute; }

  const Rate rate_;
  std::vector<Set> sets_;  // Empty if the limit is disabled.
};

}  // namespace bookstore::resilience
