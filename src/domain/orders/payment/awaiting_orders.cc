#include "orders/payment/awaiting_orders.h"

#include <utility>

#include "base/check.h"
#include "base/crash_point.h"
#include "base/status.h"
#include "orders/lease.h"
#include "orders/rows.h"

namespace bookstore::orders {
namespace {

#define AWAITING_COLUMNS                                                          \
  "order_id, revision, submit_bytes, clock, needs_review, pay_until <= now() AS " \
  "expired, payment_calls, payment_wakeups "

// Concatenation keeps the planner on the primary key instead of a partial index.
#define THIS_AWAITING_ORDER "order_id = $1 AND state || '' = 'awaiting_payment' "

#define DUE_AWAITING_ORDERS(condition, limit)                                                \
  "ARRAY(SELECT order_id FROM orders.orders WHERE state = 'awaiting_payment' AND " condition \
  " AND " LEASE_IS_OVER("lease_until") "ORDER BY payment_due_at LIMIT " limit                \
                                       " FOR UPDATE SKIP LOCKED)"

constexpr postgres::Statement kLeaseAwaiting{
    "UPDATE orders.orders SET payment_calls = payment_calls + 1, "
    "lease_until = now() + $3::bigint * interval '1 millisecond' WHERE order_id = "
    "ANY(" DUE_AWAITING_ORDERS(
        "payment_wakeups > 0 AND payment_due_at <= now()",
        "$1") " || " DUE_AWAITING_ORDERS("payment_wakeups = 0 AND payment_due_at <= now()",
                                         "$2") ") RETURNING " AWAITING_COLUMNS};

constexpr postgres::Statement kReschedulePayment{
    "UPDATE orders.orders SET lease_until = now(), "
    "payment_wakeups = greatest(payment_wakeups - $3, $5::bigint), "
    "payment_due_at = CASE WHEN payment_wakeups > $3 THEN now() "
    " ELSE least(now() + $4::bigint * interval '1 millisecond', pay_until) END "
    "WHERE " THIS_AWAITING_ORDER "AND payment_calls = $2 RETURNING payment_due_at <= now() AS due"};

constexpr postgres::Statement kMarkPaymentDue{
    "UPDATE orders.orders SET payment_wakeups = payment_wakeups + 1, "
    "payment_due_at = least(payment_due_at, now()) WHERE " THIS_AWAITING_ORDER};

constexpr postgres::Statement kReadAwaiting{"SELECT " AWAITING_COLUMNS
                                            "FROM orders.orders WHERE " THIS_AWAITING_ORDER};

constexpr postgres::Statement kReservePaymentRead{
    "UPDATE orders.orders SET payment_read_at = now() WHERE " THIS_AWAITING_ORDER
    "AND (payment_read_at IS NULL OR payment_read_at <= now() - interval '1 second' OR "
    LEASE_IS_STRANDED("payment_read_at") ") "
    "RETURNING " AWAITING_COLUMNS};

// Commits that notify are serialised, so they cannot share a sync. An authorised order therefore
// leaves the notification to the projection. Of several decisions for one order, one is applied.
constexpr postgres::Statement kEndPaymentWaits{
    "WITH ended AS (UPDATE orders.orders o SET state = t.state, reason = nullif(t.reason, ''), "
    "revision = revision + 1, updated_at = now(), clock = t.clock, "
    "attempt = attempt + (t.state = 'submitting')::int, "
    "lease_until = now() + lease_ms * interval '1 millisecond', "
    "submit_bytes = CASE WHEN t.state = 'submitting' THEN t.submit_bytes END, "
    "accept_before = CASE WHEN t.state = 'submitting' "
    " THEN to_timestamp(accept_before_ms / 1000.0) END, "
    "review_until = CASE WHEN t.state = 'in_review' THEN " REVIEW_UNTIL
    " END "
    "FROM unnest($1::text[], $2::text[], $3::text[], $4::bytea[], $5::bigint[], $6::bytea[], "
    " $7::bigint[]) WITH ORDINALITY "
    " AS t(order_id, state, reason, clock, lease_ms, submit_bytes, accept_before_ms, number) "
    "WHERE o.order_id = t.order_id AND o.order_id = ANY($1::text[]) "
    "AND o.state || '' = 'awaiting_payment' RETURNING o.order_id, o.state, attempt, t.number) "
    "SELECT number, attempt, "
    "CASE WHEN state <> 'submitting' THEN pg_notify('order_changed', order_id) END FROM ended"};

constexpr postgres::Statement kExpireSurplusPayments{
    "UPDATE orders.orders SET pay_until = now(), payment_due_at = least(payment_due_at, now()) "
    "WHERE order_id = ANY(ARRAY(SELECT order_id FROM orders.orders WHERE order_id = ANY(ARRAY("
    " SELECT order_id FROM orders.orders WHERE state = 'awaiting_payment' "
    " ORDER BY created_at DESC OFFSET $1)) "
    "AND state || '' = 'awaiting_payment' AND pay_until > now() FOR UPDATE SKIP LOCKED))"};

constexpr postgres::Statement kResetStrandedPayments{
    "UPDATE orders.orders SET payment_due_at = now() WHERE order_id = ANY(ARRAY("
    "SELECT order_id FROM orders.orders WHERE state = 'awaiting_payment' AND " LEASE_IS_STRANDED(
        "payment_due_at") "FOR UPDATE SKIP LOCKED))"};

constexpr postgres::Statement kPaymentBacklog{
    "SELECT count(*) AS orders, "
    "greatest(extract(epoch FROM now() - min(payment_due_at)) * 1000, 0)::bigint AS overdue_ms "
    "FROM orders.orders WHERE state = 'awaiting_payment'"};

AwaitingOrder awaiting_order_of(const postgres::Row& row) {
  return {{row.text("order_id")},     row.int64("revision"),       row.bytes("submit_bytes"),
          row.bytes("clock"),         row.boolean("needs_review"), row.boolean("expired"),
          row.int64("payment_calls"), row.int64("payment_wakeups")};
}

std::optional<AwaitingOrder> only_awaiting_order(const postgres::Result& rows) {
  return rows.empty() ? std::nullopt : std::optional(awaiting_order_of(rows[0]));
}

// Commits without waiting for the disk. If a crash loses a change of the schedule, a call is only
// repeated.
absl::StatusOr<postgres::Result> update_schedule(postgres::Pool& pool,
                                                 const postgres::Statement& statement,
                                                 std::vector<postgres::Param> params,
                                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(postgres::kRelaxed, {});
  const size_t updated = batch.add(statement, std::move(params));
  BOOKSTORE_ASSIGN_OR_RETURN(auto results, batch.run(deadline));
  return std::move(results[updated]);
}

}  // namespace

absl::StatusOr<std::vector<AwaitingOrder>> lease_awaiting_orders(postgres::Pool& pool,
                                                                 size_t woken_max, size_t polls_max,
                                                                 base::DurationMs lease_ms,
                                                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      update_schedule(pool, kLeaseAwaiting, {woken_max, polls_max, lease_ms}, deadline));
  if (!rows.empty()) BOOKSTORE_CRASH_AFTER(kPaymentLease);
  std::vector<AwaitingOrder> leased;
  for (const postgres::Row& row : rows) leased.push_back(awaiting_order_of(row));
  return leased;
}

absl::StatusOr<bool> reschedule_payment(postgres::Pool& pool, const AwaitingOrder& order,
                                        base::DurationMs delay_ms, bool urgent,
                                        base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kPaymentLease);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      update_schedule(pool, kReschedulePayment,
                      {order.order_id.value, order.calls, order.wakeups, delay_ms, urgent ? 1 : 0},
                      deadline));
  return !rows.empty() && rows[0].boolean("due");
}

absl::StatusOr<bool> mark_payment_due(postgres::Pool& pool, const base::OrderId& order_id,
                                      base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kPaymentDue);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kMarkPaymentDue, {order_id.value}, deadline));
  BOOKSTORE_CRASH_AFTER(kPaymentDue);
  return rows.affected() == 1;
}

absl::StatusOr<std::optional<AwaitingOrder>> read_awaiting_order(postgres::Pool& pool,
                                                                 const base::OrderId& order_id,
                                                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kReadAwaiting, {order_id.value}, deadline));
  return only_awaiting_order(rows);
}

absl::StatusOr<std::optional<AwaitingOrder>> reserve_payment_read(postgres::Pool& pool,
                                                                  const base::OrderId& order_id,
                                                                  base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, update_schedule(pool, kReservePaymentRead, {order_id.value}, deadline));
  return only_awaiting_order(rows);
}

absl::StatusOr<std::optional<int32_t>> Store::end_payment_wait(const ReviewDecision& decision,
                                                               base::Deadline deadline) {
  BOOKSTORE_CHECK(is_legal_transition(State::kAwaitingPayment, decision.to), "payment to ",
                  base::absl_view(to_text(decision.to)));
  return payment_results_.call(decision, deadline);
}

absl::StatusOr<std::vector<std::optional<int32_t>>> Store::end_payment_waits(
    std::span<const ReviewDecision* const> decisions, base::Deadline deadline) {
  using postgres::Bytes;
  const auto column = [&](auto field) { return postgres::column(decisions, field); };
  BOOKSTORE_CRASH_BEFORE(kPaymentOutcome);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kEndPaymentWaits,
                  {column([](const auto& decision) { return decision.order_id.value; }),
                   column([](const auto& decision) { return to_text(decision.to); }),
                   column(&ReviewDecision::reason),
                   column([](const auto& decision) { return Bytes{decision.clock}; }),
                   column(&ReviewDecision::lease_ms),
                   column([](const auto& decision) { return Bytes{decision.submit_bytes}; }),
                   column(&ReviewDecision::accept_before_ms)},
                  deadline));
  BOOKSTORE_CRASH_AFTER(kPaymentOutcome);
  std::vector<std::optional<int32_t>> attempts(decisions.size());
  for (const postgres::Row& row : rows)
    attempts[static_cast<size_t>(row.int64("number") - 1)] =
        static_cast<int32_t>(row.int64("attempt"));
  return attempts;
}

absl::StatusOr<PaymentBacklog> trim_payment_backlog(postgres::Pool& pool, int64_t orders_max,
                                                    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  const size_t surplus = batch.add(kExpireSurplusPayments, {orders_max});
  batch.add(kResetStrandedPayments, {});
  const size_t backlog = batch.add(kPaymentBacklog, {});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  return PaymentBacklog{results[backlog][0].int64("orders"),
                        results[backlog][0].int64("overdue_ms"),
                        static_cast<int64_t>(results[surplus].affected())};
}

}  // namespace bookstore::orders
