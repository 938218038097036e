#pragma once

#include "base/clock.h"
#include "base/deadline.h"

namespace bookstore::integration {

// Repeats `reached` until it is true, or returns false after `timeout_ms`. For changes that send no
// notification. `reached` should make a request, whose round trip paces the loop.
template <class Condition>
bool eventually(Condition reached, base::DurationMs timeout_ms = 30'000) {
  const base::SystemClock clock;
  const auto deadline = base::Deadline::after(clock, timeout_ms);
  while (!reached()) {
    if (deadline.passed(clock)) return false;
  }
  return true;
}

}  // namespace bookstore::integration
