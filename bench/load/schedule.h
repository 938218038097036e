#pragma once

#include <cstddef>
#include <cstdint>

#include "base/clock.h"

namespace bookstore::bench {

// A stretch within a load that has a rate of its own.
struct Flood {
  base::DurationMs from_ms = 0;
  base::DurationMs duration_ms = 0;  // 0: there is none
  double rate_per_s = 0;
};

// When the orders of a load are due.
struct Schedule {
  double rate_per_s = 0;
  base::DurationMs duration_ms = 0;  // the flood's included
  Flood flood = {};

  size_t orders() const;
  // After the first one.
  int64_t due_us(size_t index) const;
};

}  // namespace bookstore::bench
