#include "bench/load/schedule.h"

#include <algorithm>

namespace bookstore::bench {
namespace {

double orders_in(base::DurationMs duration_ms, double rate_per_s) {
  return rate_per_s * static_cast<double>(duration_ms) / 1'000.0;
}

}  // namespace

size_t Schedule::orders() const {
  return static_cast<size_t>(orders_in(duration_ms - burst.duration_ms, rate_per_s) +
                             orders_in(burst.duration_ms, burst.rate_per_s));
}

int64_t Schedule::due_us(size_t index) const {
  const auto earlier = static_cast<double>(index);
  const double burst_orders = std::clamp(earlier - orders_in(burst.from_ms, rate_per_s), 0.0,
                                         orders_in(burst.duration_ms, burst.rate_per_s));
  const double burst_us = burst_orders > 0 ? burst_orders * 1e6 / burst.rate_per_s : 0;
  return static_cast<int64_t>((earlier - burst_orders) * 1e6 / rate_per_s + burst_us);
}

}  // namespace bookstore::bench
