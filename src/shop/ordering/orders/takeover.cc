#include "base/status.h"
#include "crash/crash_point.h"
#include "orders/rows.h"
#include "orders/store.h"
#include "postgres/decode.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(TakenOverOrder, (),
                      (order_id, attempt, submit_bytes, accept_before_ms, clock))

namespace {

using postgres::Statement;

// Every accept_before is stored before a Submit carries it (docs/adr/0006). Each end of the lease
// index has its own subquery, because a single one with OR would scan the whole index.
constexpr Statement kTakeOverExpired{R"(
  UPDATE orders.orders
  SET attempt = attempt + 1, lease_until = now() + $2::bigint * interval '1 millisecond',
    accept_before = to_timestamp($3::bigint / 1000.0)
  WHERE order_id = ANY((
    ARRAY(SELECT order_id FROM orders.orders WHERE state = 'submitting' AND lease_until <= now()
          ORDER BY lease_until LIMIT $1 FOR UPDATE SKIP LOCKED) ||
    ARRAY(SELECT order_id FROM orders.orders
          WHERE state = 'submitting' AND orders.lease_is_stranded(lease_until)
          ORDER BY lease_until LIMIT $1 FOR UPDATE SKIP LOCKED))[1:$1::bigint])
  RETURNING order_id, attempt, submit_bytes, accept_before, clock)"};

// Leases left in the future by a backward clock jump are reset to expire now, which starts their
// ten minutes.
constexpr Statement kRejectAbandoned{
    "WITH stranded AS (UPDATE orders.orders SET lease_until = now() "
    " WHERE state = 'received' AND orders.lease_is_stranded(lease_until)), "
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

absl::StatusOr<std::vector<TakenOverOrder>> Store::take_over_expired(size_t limit,
                                                                     base::DurationMs lease_ms,
                                                                     base::WallMs accept_before_ms,
                                                                     base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kTakeOver);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kTakeOverExpired, {limit, lease_ms, accept_before_ms}, deadline));
  if (!rows.empty()) BOOKSTORE_CRASH_AFTER(kTakeOver);
  return postgres::undamaged<TakenOverOrder>(rows);
}

absl::StatusOr<int64_t> Store::reject_abandoned(size_t limit, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kRejectAbandoned, {limit}, deadline));
  return static_cast<int64_t>(rows.rows());
}

}  // namespace bookstore::orders
