#pragma once

#include <cstdint>
#include <optional>

#include "base/clock.h"

namespace bookstore::checkout {

// Detects forward jumps of the database clock by comparing it with the local steady clock. After a
// jump every order looks old, so LeaseRecovery (submit.h) pauses rejecting orders for their
// age: abandoned checkouts for 10 minutes, and overdue reviews for an hour, in which an operator
// can correct the clock. Not thread-safe.
class ClockJumpGuard {
 public:
  // Records a sample of both clocks. Returns the time since the last forward jump of more than 5
  // seconds, or INT64_MAX if none was seen.
  base::DurationMs time_since_jump_ms(base::WallMs database_ms, base::SteadyMs steady_ms) {
    const base::DurationMs offset_ms = database_ms - steady_ms;
    if (offset_ms_ && offset_ms - *offset_ms_ > kJumpThresholdMs) jumped_at_ms_ = steady_ms;
    offset_ms_ = offset_ms;
    return jumped_at_ms_ ? steady_ms - *jumped_at_ms_ : INT64_MAX;
  }

 private:
  static constexpr base::DurationMs kJumpThresholdMs = 5'000;

  std::optional<base::DurationMs> offset_ms_;
  std::optional<base::SteadyMs> jumped_at_ms_;
};

}  // namespace bookstore::checkout
