#include "orders/payment/awaiting_orders.h"

#include <utility>

#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "orders/rows.h"
#include "postgres/decode.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(AwaitingOrder, (),
                      (order_id, revision, submit_bytes, clock, needs_review, expired, calls,
                       wakeups))
BOOST_DESCRIBE_STRUCT(PaymentBacklog, (), (orders, overdue_ms))

namespace {

constexpr postgres::Statement kLeaseAwaiting{R"(
  UPDATE orders.orders
  SET payment_calls = payment_calls + 1, lease_until = now() + $3::bigint * interval '1 millisecond'
  WHERE order_id = ANY(
    ARRAY(SELECT order_id FROM orders.orders
          WHERE state = 'awaiting_payment' AND payment_wakeups > 0 AND payment_due_at <= now()
            AND orders.lease_is_over(lease_until)
          ORDER BY payment_due_at LIMIT $1 FOR UPDATE SKIP LOCKED) ||
    ARRAY(SELECT order_id FROM orders.orders
          WHERE state = 'awaiting_payment' AND payment_wakeups = 0 AND payment_due_at <= now()
            AND orders.lease_is_over(lease_until)
          ORDER BY payment_due_at LIMIT $2 FOR UPDATE SKIP LOCKED))
  RETURNING order_id, revision, submit_bytes, clock, needs_review, pay_until <= now() AS expired,
    payment_calls AS calls, payment_wakeups AS wakeups)"};

// Here and below, `state || ''` keeps the planner on the primary key instead of a partial index.
constexpr postgres::Statement kReschedulePayment{R"(
  UPDATE orders.orders
  SET lease_until = now(), payment_wakeups = greatest(payment_wakeups - $3, $5::bigint),
    payment_due_at = CASE WHEN payment_wakeups > $3 THEN now()
                     ELSE least(now() + $4::bigint * interval '1 millisecond', pay_until) END
  WHERE order_id = $1 AND state || '' = 'awaiting_payment' AND payment_calls = $2
  RETURNING payment_due_at <= now() AS due)"};

constexpr postgres::Statement kMarkPaymentDue{R"(
  UPDATE orders.orders
  SET payment_wakeups = payment_wakeups + 1, payment_due_at = least(payment_due_at, now())
  WHERE order_id = $1 AND state || '' = 'awaiting_payment')"};

constexpr postgres::Statement kReadAwaiting{R"(
  SELECT order_id, revision, submit_bytes, clock, needs_review, pay_until <= now() AS expired,
    payment_calls AS calls, payment_wakeups AS wakeups
  FROM orders.orders WHERE order_id = $1 AND state || '' = 'awaiting_payment')"};

constexpr postgres::Statement kReservePaymentRead{R"(
  UPDATE orders.orders SET payment_read_at = now()
  WHERE order_id = $1 AND state || '' = 'awaiting_payment'
    AND (payment_read_at IS NULL OR payment_read_at <= now() - interval '1 second'
         OR orders.lease_is_stranded(payment_read_at))
  RETURNING order_id, revision, submit_bytes, clock, needs_review, pay_until <= now() AS expired,
    payment_calls AS calls, payment_wakeups AS wakeups)"};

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
    // Well before a card's hold expires, usually after seven days (docs/protocol.md R1).
    "review_until = CASE WHEN t.state = 'in_review' THEN now() + interval '4 days' END "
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
    "SELECT order_id FROM orders.orders WHERE state = 'awaiting_payment' "
    "AND orders.lease_is_stranded(payment_due_at) FOR UPDATE SKIP LOCKED))"};

constexpr postgres::Statement kPaymentBacklog{
    "SELECT count(*) AS orders, "
    "greatest(extract(epoch FROM now() - min(payment_due_at)) * 1000, 0)::bigint AS overdue_ms "
    "FROM orders.orders WHERE state = 'awaiting_payment'"};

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
  return postgres::undamaged<AwaitingOrder>(rows);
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
  if (rows.empty()) return false;
  return postgres::one<bool>(rows);
}

absl::StatusOr<bool> mark_payment_due(postgres::Pool& pool, const ids::OrderId& order_id,
                                      base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kPaymentDue);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kMarkPaymentDue, {order_id.value}, deadline));
  BOOKSTORE_CRASH_AFTER(kPaymentDue);
  return rows.affected() == 1;
}

absl::StatusOr<std::optional<AwaitingOrder>> read_awaiting_order(postgres::Pool& pool,
                                                                 const ids::OrderId& order_id,
                                                                 base::Deadline deadline) {
  return postgres::maybe_one<AwaitingOrder>(pool.query(kReadAwaiting, {order_id.value}, deadline));
}

absl::StatusOr<std::optional<AwaitingOrder>> reserve_payment_read(postgres::Pool& pool,
                                                                  const ids::OrderId& order_id,
                                                                  base::Deadline deadline) {
  return postgres::maybe_one<AwaitingOrder>(
      update_schedule(pool, kReservePaymentRead, {order_id.value}, deadline));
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
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    postgres::decode(row, "attempt", attempts[static_cast<size_t>(row.int64("number") - 1)]);
  }));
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
  BOOKSTORE_ASSIGN_OR_RETURN(PaymentBacklog counts,
                             postgres::one<PaymentBacklog>(results[backlog]));
  counts.expired_early = results[surplus].affected();
  return counts;
}

}  // namespace bookstore::orders
