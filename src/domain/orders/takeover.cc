#include "base/crash_point.h"
#include "base/status.h"
#include "orders/lease.h"
#include "orders/rows.h"
#include "orders/store.h"

namespace bookstore::orders {
namespace {

using postgres::Row;
using postgres::Statement;

#define TAKEN_OVER                                                                \
  "RETURNING o.order_id, o.attempt, o.submit_bytes, o.clock, o.response_status, " \
  "o.response_body, o.acknowledged, "                                             \
  "(extract(epoch FROM o.accept_before) * 1000)::bigint AS accept_before_ms, " ORDER_CUSTOMER

#define LAPSED LEASE_IS_OVER("lease_until")

// $2 is the lease in ms and $3 the new accept_before for an order that was in review. Every
// accept_before is stored before a Submit carries it (docs/adr/0006).
#define TAKE_OVER                                                 \
  "UPDATE orders.orders o SET attempt = o.attempt + 1, "          \
  "lease_until = now() + $2::bigint * interval '1 millisecond', " \
  "accept_before = CASE WHEN o.acknowledged "                     \
  "THEN to_timestamp($3::bigint / 1000.0) ELSE o.accept_before END "

constexpr Statement kTakeOver{
    TAKE_OVER
    "WHERE order_id = $1 AND state = 'submitting' AND attempt = $4 AND " LAPSED TAKEN_OVER};

// Used once for each end of the lease index. A single query with OR would scan the whole index.
#define OLDEST_SUBMITTING(lease)                                                   \
  "ARRAY(SELECT order_id FROM orders.orders WHERE state = 'submitting' AND " lease \
  " ORDER BY lease_until LIMIT $1 FOR UPDATE SKIP LOCKED)"

constexpr Statement kTakeOverExpired{
    TAKE_OVER
    "WHERE order_id = ANY((" OLDEST_SUBMITTING("lease_until <= now()") " || " OLDEST_SUBMITTING(
        LEASE_IS_STRANDED("lease_until")) ")[1:$1::bigint]) " TAKEN_OVER};

// Leases left in the future by a backward clock jump are reset to expire now, which starts their
// ten minutes.
constexpr Statement kRejectAbandoned{
    "WITH stranded AS (UPDATE orders.orders SET lease_until = now() "
    " WHERE state = 'received' AND " LEASE_IS_STRANDED("lease_until") "), "
    "abandoned AS (SELECT order_id FROM orders.orders WHERE state = 'received' "
    " AND lease_until <= now() - interval '10 minutes' "
    " ORDER BY lease_until LIMIT $1 FOR UPDATE SKIP LOCKED), "
    "updated AS (UPDATE orders.orders o SET state = 'rejected', reason = 'abandoned', "
    " revision = revision + 1, updated_at = now() "
    " WHERE o.order_id = ANY(ARRAY(SELECT order_id FROM abandoned)) "
    " RETURNING o.order_id, o.attempt, o.clock), "
    "pending AS (INSERT INTO orders.cleanup_pending (order_id, checked_attempt, instances, clock) "
    " SELECT order_id, attempt, '{}', clock FROM updated ON CONFLICT DO NOTHING) "
    "SELECT pg_notify('order_changed', order_id) FROM updated"};

}  // namespace

absl::StatusOr<std::vector<TakenOverOrder>> Store::take_over_rows(
    absl::StatusOr<postgres::Result> rows) {
  if (!rows.ok()) return rows.status();
  std::vector<TakenOverOrder> taken;
  for (const Row& row : *rows) {
    taken.push_back({{row.text("order_id")},
                     static_cast<int32_t>(row.int64("attempt")),
                     row.bytes("submit_bytes"),
                     row.int64("accept_before_ms"),
                     row.boolean("acknowledged"),
                     row.bytes("clock"),
                     response_of(row),
                     customer_of(row)});
  }
  return taken;
}

absl::StatusOr<std::optional<TakenOverOrder>> Store::take_over(const base::OrderId& order_id,
                                                               int32_t attempt,
                                                               base::DurationMs lease_ms,
                                                               base::WallMs accept_before_ms,
                                                               base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kTakeOver);
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto taken, take_over_rows(pool_.query(
                      kTakeOver, {order_id.value, lease_ms, accept_before_ms, attempt}, deadline)));
  BOOKSTORE_CRASH_AFTER(kTakeOver);
  if (taken.empty()) return std::optional<TakenOverOrder>();
  return std::move(taken.front());
}

absl::StatusOr<std::vector<TakenOverOrder>> Store::take_over_expired(size_t limit,
                                                                     base::DurationMs lease_ms,
                                                                     base::WallMs accept_before_ms,
                                                                     base::Deadline deadline) {
  auto taken =
      take_over_rows(pool_.query(kTakeOverExpired, {limit, lease_ms, accept_before_ms}, deadline));
  if (taken.ok() && !taken->empty()) BOOKSTORE_CRASH_AFTER(kTakeOver);
  return taken;
}

absl::StatusOr<int64_t> Store::reject_abandoned(size_t limit, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kRejectAbandoned, {limit}, deadline));
  return static_cast<int64_t>(rows.rows());
}

}  // namespace bookstore::orders
