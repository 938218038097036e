#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>

#include "base/clock.h"
#include "base/random.h"

namespace bookstore::base {

// Capped exponential backoff with optional jitter. Stateless and thread-safe: the caller counts the
// retries and supplies the randomness.
struct Backoff {
  // Upper limit of any delay before jitter. It leaves enough headroom to rule out overflow.
  static constexpr DurationMs kLimitMs = std::numeric_limits<DurationMs>::max() / 1'024;

  // How far a delay may be shortened and lengthened, in percent of the delay.
  struct Jitter {
    uint8_t below_percent = 0;  // At most 100.
    uint8_t above_percent = 0;
  };

  DurationMs initial_ms = 0;  // Not negative.
  DurationMs max_ms = kLimitMs;
  uint8_t multiplier = 2;  // At least 2.

  // Returns min(initial_ms * multiplier^retry, max_ms). The first retry is number 0; a negative
  // number counts as 0.
  constexpr DurationMs delay_ms(int64_t retry) const {
    const DurationMs cap_ms = std::min(max_ms, kLimitMs);
    DurationMs result_ms = initial_ms;
    for (; retry > 0 && result_ms > 0 && result_ms < cap_ms; --retry) result_ms *= multiplier;
    return std::min(result_ms, cap_ms);
  }

  // Returns a uniformly random delay in the jitter range around delay_ms(retry), excluding the
  // upper bound. Jitter is applied after the cap, so the result can exceed max_ms.
  DurationMs delay_ms(int64_t retry, Jitter jitter, Random& random) const {
    const DurationMs nominal_ms = delay_ms(retry);
    const DurationMs lowest_ms = nominal_ms - nominal_ms * jitter.below_percent / 100;
    const DurationMs range_ms = nominal_ms * (jitter.below_percent + jitter.above_percent) / 100;
    if (range_ms <= 0) return nominal_ms;
    return lowest_ms + static_cast<DurationMs>(random.below(static_cast<uint64_t>(range_ms)));
  }
};

}  // namespace bookstore::base
