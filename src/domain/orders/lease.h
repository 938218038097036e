#pragma once

#include "base/clock.h"

// SQL fragments that define lease expiry for every statement on the `orders` schema. A lease is one
// worker's time-limited right to process an order. After it expires, another worker may take the
// order over, which increments the order's attempt number.
//
// Leases use the database clock, which may be set back by hours. A lease that ends further in the
// future than the maximum lease length therefore also counts as expired. Taking over an order that
// is still being processed is safe, because every compare-and-set includes the attempt number.

namespace bookstore::orders {

// Maximum length of any lease. Must match the '1 minute' below.
inline constexpr base::DurationMs kLeaseMaxMs = 60'000;

// True if the lease ends more than kLeaseMaxMs from now, which means that the clock was set back.
// `until` is a column name.
#define LEASE_IS_STRANDED(until) until " > now() + interval '1 minute' "
#define LEASE_IS_OVER(until) "(" until " <= now() OR " LEASE_IS_STRANDED(until) ") "

// Selects the time left on an order's lease as lease_left_ms, or 0 if it has expired.
#define LEASE_LEFT_MS \
  "(CASE WHEN " LEASE_IS_OVER("lease_until") \
  "THEN 0 ELSE ceil(extract(epoch FROM lease_until - now()) * 1000) END)::bigint AS lease_left_ms"

}  // namespace bookstore::orders
