#include "resilience/token_buckets.h"

#include <algorithm>

namespace bookstore::resilience {

TokenBuckets::TokenBuckets(Rate rate)
    : rate_(rate), sets_(rate.per_minute > 0 ? kBuckets / kBucketsPerSet : 0) {}

TokenBuckets::Bucket& TokenBuckets::bucket_for(uint64_t client) {
  Set& set = sets_[client % sets_.size()];
  const auto own = std::ranges::find(set, client, &Bucket::client);
  return own != set.end() ? *own : *std::ranges::min_element(set, {}, &Bucket::full_at_us);
}

base::DurationMs TokenBuckets::take(uint64_t client, int64_t tokens, base::SteadyMs now_ms) {
  if (sets_.empty()) return 0;
  Bucket& bucket = bucket_for(client);
  const int64_t now_us = now_ms * 1'000;
  const int64_t full_at_us =
      std::max(bucket.full_at_us, now_us) + std::min(tokens, rate_.burst) * token_us();
  const int64_t wait_us = full_at_us - now_us - rate_.burst * token_us();
  if (wait_us > 0) return (wait_us + 999) / 1'000;
  bucket = {client, full_at_us};
  return 0;
}

base::DurationMs TokenBuckets::wait_ms(uint64_t client, base::SteadyMs now_ms) const {
  if (sets_.empty()) return 0;
  const Set& set = sets_[client % sets_.size()];
  const auto bucket = std::ranges::find(set, client, &Bucket::client);
  if (bucket == set.end()) return 0;
  const int64_t wait_us = bucket->full_at_us - now_ms * 1'000 - (rate_.burst - 1) * token_us();
  return wait_us > 0 ? (wait_us + 999) / 1'000 : 0;
}

void TokenBuckets::charge(uint64_t client, int64_t tokens, base::SteadyMs now_ms) {
  if (sets_.empty()) return;
  Bucket& bucket = bucket_for(client);
  const int64_t now_us = now_ms * 1'000;
  const int64_t empty_us = now_us + rate_.burst * token_us();
  if (bucket.client != client) bucket.full_at_us = std::min(bucket.full_at_us, empty_us);
  bucket = {client, std::max(bucket.full_at_us, now_us) + tokens * token_us()};
}

}  // namespace bookstore::resilience
