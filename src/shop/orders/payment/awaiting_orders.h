#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "orders/store.h"
#include "postgres/pool.h"

// Stores the schedule and the result of orders in the state awaiting_payment. All functions are
// thread-safe, block on the database and return its error if a statement fails.
//
// The lease only keeps orchestrators from repeating each other's calls. Any result of Authorise may
// be applied, however old: the state is left once, an authorised order is checked again by the
// executor's Prepare, and the hold of a rejected one is released (docs/protocol.md A5).
namespace bookstore::orders {

struct AwaitingOrder {
  ids::OrderId order_id;
  int64_t revision = 0;
  std::string submit_bytes;  // The Submit, with an outdated clock and accept_before.
  std::string clock;
  bool needs_review = false;
  bool expired = false;  // `pay_until` has passed.
  int64_t calls = 0;     // Leases so far. Identifies the current one.
  int64_t wakeups = 0;   // Requests for an urgent call that no finished call has served.
};

// Leases due orders, longest due first: up to `woken_max` with wake-ups and `polls_max` without.
absl::StatusOr<std::vector<AwaitingOrder>> lease_awaiting_orders(postgres::Pool& pool,
                                                                 size_t woken_max, size_t polls_max,
                                                                 base::DurationMs lease_ms,
                                                                 base::Deadline deadline);

// Ends the lease of `order`, if it is still the current one, and makes the order due in `delay_ms`
// or at its `pay_until`. If a wake-up arrived during the lease, it remains and the order is due at
// once. An `urgent` order keeps one wake-up in any case. Returns true if the order is due now.
absl::StatusOr<bool> reschedule_payment(postgres::Pool& pool, const AwaitingOrder& order,
                                        base::DurationMs delay_ms, bool urgent,
                                        base::Deadline deadline);

// Adds a wake-up (docs/protocol.md A10). Returns false if no such order awaits its payment.
absl::StatusOr<bool> mark_payment_due(postgres::Pool& pool, const ids::OrderId& order_id,
                                      base::Deadline deadline);

// Returns nullopt if no such order awaits its payment.
absl::StatusOr<std::optional<AwaitingOrder>> read_awaiting_order(postgres::Pool& pool,
                                                                 const ids::OrderId& order_id,
                                                                 base::Deadline deadline);

// Like read_awaiting_order(), but also returns nullopt if this function has returned the order
// within the last second, in any process.
absl::StatusOr<std::optional<AwaitingOrder>> reserve_payment_read(postgres::Pool& pool,
                                                                  const ids::OrderId& order_id,
                                                                  base::Deadline deadline);

struct PaymentBacklog {
  int64_t orders = 0;               // That await their payment.
  base::DurationMs overdue_ms = 0;  // How long the order that is due longest has been due.
  int64_t expired_early = 0;        // By this call.
};
// Expires all but the `orders_max` newest orders now, and makes orders due that a backward jump of
// the clock has postponed (docs/protocol.md T2).
absl::StatusOr<PaymentBacklog> trim_payment_backlog(postgres::Pool& pool, int64_t orders_max,
                                                    base::Deadline deadline);

}  // namespace bookstore::orders
