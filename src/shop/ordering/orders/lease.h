#pragma once

#include "base/clock.h"

// A lease is one worker's time-limited right to process an order. After it expires, another worker
// may take the order over, which increments the order's attempt number. The SQL function
// orders.lease_is_over() defines expiry for every statement on the `orders` schema.
//
// Leases use the database clock, which may be set back by hours. A lease that ends further in the
// future than the maximum lease length therefore also counts as expired. Taking over an order that
// is still being processed is safe, because every compare-and-set includes the attempt number.

namespace bookstore::orders {

// Maximum length of any lease. Must match the '1 minute' of orders.lease_is_stranded().
inline constexpr base::DurationMs kLeaseMaxMs = 60'000;

}  // namespace bookstore::orders
