#pragma once

#include <cstdint>
#include <optional>

#include "base/clock.h"

namespace bookstore::checkout {

// How long the database's clock has run evenly with our steady one. Just after it was set ahead,
// every row looks old: whoever gives up what is old waits until the rows have lived that long by
// any clock, or until a person has had the time to set a wrong clock right. A value.
class EvenClock {
 public:
  // By what the database says now. For ever, where it was never seen to be set ahead.
  base::DurationMs even_for_ms(base::WallMs database_ms, base::SteadyMs steady_ms) {
    const base::DurationMs ahead_ms = database_ms - steady_ms;
    if (ahead_ms_ && ahead_ms - *ahead_ms_ > kSetAheadMs) set_at_ms_ = steady_ms;
    ahead_ms_ = ahead_ms;
    return set_at_ms_ ? steady_ms - *set_at_ms_ : INT64_MAX;
  }

 private:
  static constexpr base::DurationMs kSetAheadMs = 5'000;

  std::optional<base::DurationMs> ahead_ms_;
  std::optional<base::SteadyMs> set_at_ms_;
};

}  // namespace bookstore::checkout
