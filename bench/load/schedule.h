#pragma once

#include <cstddef>
#include <cstdint>

#include "base/clock.h"

namespace bookstore::bench {

// A period within a load that has a different rate. `bench overload` uses it.
struct Burst {
  base::DurationMs from_ms = 0;
  base::DurationMs duration_ms = 0;  // 0 means no burst.
  double rate_per_s = 0;
};

// The start times of an open-loop load: a constant rate with an optional burst.
struct Schedule {
  double rate_per_s = 0;
  base::DurationMs duration_ms = 0;  // Includes the burst.
  Burst burst = {};

  // Returns the total number of orders.
  size_t orders() const;
  // Returns the start of order `index`, relative to the start of the first order.
  int64_t due_us(size_t index) const;
};

}  // namespace bookstore::bench
