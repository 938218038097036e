#include "payment/stripe/rate_limiter.h"

#include <algorithm>

namespace bookstore::payment::stripe {

RateLimiter::RateLimiter(int64_t requests_per_second)
    : token_us_(1'000'000 / requests_per_second),
      spare_tokens_(std::max<int64_t>(requests_per_second / 2 - 1, 2)) {}

base::DurationMs RateLimiter::take(Priority priority, base::SteadyMs now_ms) {
  const int64_t reserved_tokens = priority == Priority::kSettlement ? 0
                                  : priority == Priority::kShopper  ? (spare_tokens_ + 3) / 4
                                                                    : spare_tokens_ / 2 + 1;
  const int64_t now_us = now_ms * 1'000;
  const int64_t wait_us = full_at_us_ - now_us - (spare_tokens_ - reserved_tokens) * token_us_;
  if (wait_us > 0) return (wait_us + 999) / 1'000;
  full_at_us_ = std::max(full_at_us_, now_us) + token_us_;
  return 0;
}

void RateLimiter::pause(base::SteadyMs until_ms) {
  full_at_us_ = std::max(full_at_us_, until_ms * 1'000 + spare_tokens_ * token_us_);
}

}  // namespace bookstore::payment::stripe
