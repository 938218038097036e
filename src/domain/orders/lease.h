#pragma once

#include "base/clock.h"

// When a lease in the schema orders is over: the one place that says it, for every statement.
//
// A lease ends by the database's clock, and that clock may be set back by hours. The end then lies
// further ahead than any lease is long, and waiting for it would hold the order as long. Such a
// lease is over, too. Taking over what somebody still works on is harmless: every compare names the
// attempt.

namespace bookstore::orders {

// No lease is longer, whoever takes it; the minute in the statements.
inline constexpr base::DurationMs kLeaseMaxMs = 60'000;

// `until` is a column. The clock was set back since it was written:
#define LEASE_IS_STRANDED(until) until " > now() + interval '1 minute' "
#define LEASE_IS_OVER(until) "(" until " <= now() OR " LEASE_IS_STRANDED(until) ") "

// What is left of an order's, 0 when it is over.
#define LEASE_LEFT_MS \
  "(CASE WHEN " LEASE_IS_OVER("lease_until") \
  "THEN 0 ELSE ceil(extract(epoch FROM lease_until - now()) * 1000) END)::bigint AS lease_left_ms"

}  // namespace bookstore::orders
