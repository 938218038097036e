#include "orders/store.h"

#include <set>
#include <utility>

#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "json/json.h"
#include "orders/rows.h"
#include "postgres/decode.h"
#include "postgres/written_columns.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(LeasedOrder, (), (order_id, attempt, database_ms, total, customer, terms))

namespace {

using postgres::Bytes;
using postgres::Param;
using postgres::Row;
using postgres::Statement;

constexpr Statement kRetake{R"(
  UPDATE orders.orders
  SET attempt = attempt + 1, lease_until = now() + $3::bigint * interval '1 millisecond'
  WHERE order_id = $1 AND state = 'received' AND attempt = $2 AND orders.lease_is_over(lease_until)
  RETURNING order_id, attempt, currency, total_minor, now() AS database_ms, customer_id, created_at,
    tax_included, tax_country, delivery_days_min, delivery_days_max,
    coalesce(voucher_code, '') AS voucher_code)"};

// --- Outcomes ------------------------------------------------------------------------------------

// Sends no NOTIFY; see update_outcomes().
constexpr Statement kAccept{
    "UPDATE orders.orders SET state = 'accepted', revision = revision + 1, updated_at = now(), "
    "executor_index = $3, clock = $4 "
    "WHERE order_id = $1 AND state = 'submitting' AND attempt = $2"};

// --- Reading ----------------------------------------------------------------------------------

constexpr Statement kLockOrder{"SELECT FROM orders.orders WHERE order_id = $1 FOR KEY SHARE"};

constexpr postgres::JoinedStatement kRead{"SELECT ", kOrderColumns,
                                          ", response_body FROM orders.orders WHERE order_id = $1"};

// Returns an empty list if the checkout has no response yet, was rejected or is anonymised.
std::string suggestions_json_in(const std::string& response_body) {
  const auto body = json::parse(response_body, {.max_bytes = response_body.size()});
  const json::Value* suggestions =
      body.ok() && body->is_object() ? body->get_object().if_contains("suggestions") : nullptr;
  return suggestions != nullptr ? json::write(*suggestions) : "[]";
}

}  // namespace

absl::Status check_replayable(const ids::OrderId& order_id, const StoredResponse& response) {
  if (response.status != 202 && (response.status < 400 || response.status > 599))
    return postgres::damaged_row_error(order_id.value, "response_status", "has an invalid value");
  if (!response.body.ends_with('}') ||
      !json::parse(response.body, {.max_bytes = response.body.size()}).ok())
    return postgres::damaged_row_error(order_id.value, "response_body", "is not a JSON object");
  return absl::OkStatus();
}

Store::Store(postgres::Pool& pool)
    : pool_(pool),
      claims_(pool.clock(),
              [this](auto claims, auto deadline) { return claim_new_keys(claims, deadline); }),
      outcomes_(pool.clock(), [this](auto outcomes,
                                     auto deadline) { return write_outcomes(outcomes, deadline); }),
      payment_results_(pool.clock(), [this](auto decisions, auto deadline) {
        return end_payment_waits(decisions, deadline);
      }) {}

absl::StatusOr<std::optional<LeasedOrder>> Store::retake(const ids::OrderId& order_id,
                                                         int32_t attempt, base::DurationMs lease_ms,
                                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kRetake, {order_id.value, attempt, lease_ms});
  batch.add(kOrderLines, {order_id.value});
  BOOKSTORE_CRASH_BEFORE(kRetake);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_CRASH_AFTER(kRetake);
  BOOKSTORE_ASSIGN_OR_RETURN(auto order, postgres::maybe_one<LeasedOrder>(results[0]));
  if (!order) return order;
  BOOKSTORE_ASSIGN_OR_RETURN(order->lines, postgres::all<Line>(results[1]));
  return order;
}

absl::StatusOr<bool> Store::accept(const ids::OrderId& order_id, int32_t attempt, uint64_t index,
                                   const std::string& clock, base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kAccept);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kAccept, {order_id.value, attempt, index, Bytes{clock}}, deadline));
  BOOKSTORE_CRASH_AFTER(kAccept);
  return rows.affected() == 1;
}

absl::Status Store::ensure_durable(const ids::OrderId& order_id, base::Deadline deadline) {
  return pool_.query(kLockOrder, {order_id.value}, deadline).status();
}

absl::StatusOr<Order> Store::read(const ids::OrderId& order_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kRead, {order_id.value});
  batch.add(kOrderLines, {order_id.value});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  if (results[0].empty()) return absl::NotFoundError("no such order");
  Order order;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_one(results[0], [&](const Row& row) {
    order = postgres::as<Order>(row);
    order.suggestions_json = suggestions_json_in(row.maybe_text("response_body").value_or(""));
  }));
  BOOKSTORE_ASSIGN_OR_RETURN(order.lines, postgres::all<Line>(results[1]));
  return order;
}

namespace {

// clang-format off
constexpr postgres::WrittenColumn<Outcome> kOutcomeColumns[] = {
    {"order_id", "text", [](const Outcome& outcome) -> Param { return outcome.order_id.value; }},
    {"attempt", "integer", [](const Outcome& outcome) -> Param { return outcome.attempt; }},
    {"state", "text", [](const Outcome& outcome) -> Param { return to_text(outcome.to); }},
    {"reason", "text",
     [](const Outcome& outcome) -> Param { return text_or_null(outcome.reason); }},
    {"card_token", "text",
     [](const Outcome& outcome) -> Param { return text_or_null(outcome.card_token); }},
    {"card_brand", "text",
     [](const Outcome& outcome) -> Param { return text_or_null(outcome.card_brand); }},
    {"card_last4", "text",
     [](const Outcome& outcome) -> Param { return text_or_null(outcome.card_last4); }},
    {"fraud_verdict", "text",
     [](const Outcome& outcome) -> Param { return text_or_null(outcome.fraud_verdict); }},
    {"fraud_score", "float8", [](const Outcome& outcome) -> Param { return outcome.fraud_score; }},
    {"fraud_reasons", "text[]",
     [](const Outcome& outcome) -> Param { return outcome.fraud_reasons; }},
    {"policies", "text[]", [](const Outcome& outcome) -> Param { return outcome.policies; }},
    {"policy_reason", "text",
     [](const Outcome& outcome) -> Param { return text_or_null(outcome.policy_reason); }},
    {"degraded", "text[]", [](const Outcome& outcome) -> Param { return outcome.degraded; }},
    {"response_status", "integer",
     [](const Outcome& outcome) -> Param { return outcome.response.status; }},
    {"response_body", "bytea",
     [](const Outcome& outcome) -> Param { return outcome.response.body; }},
    {"submit_bytes", "bytea", [](const Outcome& outcome) -> Param { return outcome.submit_bytes; }},
    {"payment_timeout_ms", "bigint",
     [](const Outcome& outcome) -> Param { return outcome.payment_timeout_ms; }},
    {"clock", "bytea", [](const Outcome& outcome) -> Param { return outcome.clock; }},
    {"instances", "text[]", [](const Outcome& outcome) -> Param { return outcome.instances; }},
    {"needs_cleanup", "boolean",
     [](const Outcome& outcome) -> Param { return outcome.needs_cleanup; }},
    {"needs_review", "boolean",
     [](const Outcome& outcome) -> Param { return outcome.needs_review; }},
    {"rejected_security_code", "boolean",
     [](const Outcome& outcome) -> Param { return outcome.rejected_security_code; }},
};
// clang-format on

// Writes a batch of outcomes and queues their cleanup in the same transaction (cleanup_rows.h).
//
// The `state || ''` comparison keeps the planner from using the partial index on received orders,
// which under load is full of dead entries.
//
// Neither this statement nor kAccept sends NOTIFY. Commits that notify are serialised, which would
// limit throughput during a burst of rejections. The shopper gets the outcome in the response, and
// the projection notifies for all later transitions.
//
// The request keeps its lease for the first payment step (docs/protocol.md A11).
Statement update_outcomes() {
  static const std::string sql = "WITH t AS (" + postgres::select_rows(kOutcomeColumns) + R"(),
    written AS (
      UPDATE orders.orders o SET state = t.state, reason = t.reason,
        revision = o.revision + 1, updated_at = now(), checked_attempt = o.attempt,
        acknowledged = (t.state = 'awaiting_payment'),
        rejected_security_code = t.rejected_security_code, card_token = t.card_token,
        card_brand = t.card_brand, card_last4 = t.card_last4, fraud_verdict = t.fraud_verdict,
        fraud_score = CASE WHEN t.fraud_verdict IS NOT NULL THEN t.fraud_score END,
        fraud_reasons = t.fraud_reasons, policies = t.policies, degraded = t.degraded,
        response_status = t.response_status, response_body = t.response_body,
        submit_bytes = CASE WHEN t.state = 'awaiting_payment' THEN t.submit_bytes END,
        clock = t.clock, needs_review = t.needs_review,
        payment_wakeups = (t.state = 'awaiting_payment')::int,
        pay_until = CASE WHEN t.state = 'awaiting_payment'
          THEN now() + t.payment_timeout_ms * interval '1 millisecond' END,
        payment_due_at = CASE WHEN t.state = 'awaiting_payment' THEN now() END,
        payment_calls = (t.state = 'awaiting_payment')::int,
        instances = t.instances, policy_reason = t.policy_reason
      FROM t
      WHERE o.order_id = t.order_id AND o.order_id = ANY($1::text[])
        AND o.state || '' = 'received' AND o.attempt = t.attempt
      RETURNING o.order_id, o.attempt, o.instances, o.clock, t.needs_cleanup),
    pending AS (
      INSERT INTO orders.cleanup_pending (order_id, checked_attempt, instances, clock)
      SELECT order_id, attempt, instances, clock FROM written WHERE needs_cleanup
      ON CONFLICT DO NOTHING)
    SELECT order_id, attempt FROM written)";
  static_assert(std::string_view(kOutcomeColumns[0].name) == "order_id", "it is used as $1");
  return {sql};
}

using Outcomes = std::span<const Outcome* const>;

}  // namespace

absl::StatusOr<bool> Store::write_outcome(const Outcome& outcome, base::Deadline deadline) {
  BOOKSTORE_CHECK(is_legal_transition(State::kReceived, outcome.to), "outcome ",
                  base::absl_view(to_text(outcome.to)));
  return outcomes_.call(outcome, deadline);
}

absl::StatusOr<std::vector<bool>> Store::write_outcomes(Outcomes outcomes,
                                                        base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kOutcome);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(update_outcomes(), postgres::row_params(kOutcomeColumns, outcomes), deadline));
  BOOKSTORE_CRASH_AFTER(kOutcome);
  // A batch may hold two attempts at the same order, so match results by order and attempt.
  std::set<std::pair<std::string, int64_t>> written;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    written.emplace(row.text("order_id"), row.int64("attempt"));
  }));
  std::vector<bool> won;
  for (const Outcome* outcome : outcomes) {
    won.push_back(written.contains({outcome->order_id.value, outcome->attempt}));
  }
  return won;
}

BOOST_DESCRIBE_STRUCT(OrderForReview, (),
                      (order_id, state, revision, total, shipping_class, card_token, clock))

namespace {

constexpr Statement kReadReview{R"(
  SELECT order_id, state, revision, shipping_class, currency, total_minor,
    coalesce(card_token, '') AS card_token, clock
  FROM orders.orders WHERE order_id = $1)"};

constexpr Statement kOverdueReviews{R"(
  SELECT order_id, state, revision, shipping_class, currency, total_minor,
    coalesce(card_token, '') AS card_token, clock
  FROM orders.orders WHERE state = 'in_review' AND review_until <= now()
  ORDER BY review_until LIMIT $1)"};

// The compare-and-set shared by approval, decline, cancellation and the overdue sweep.
constexpr Statement kDecideReview{
    "WITH decided AS (UPDATE orders.orders SET state = $3, reason = $4, revision = revision + 1, "
    "updated_at = now(), reviewed_at = now(), reviewed_by = $5, review_note = $6, clock = $7, "
    "attempt = attempt + ($3 = 'submitting')::int, "
    "lease_until = CASE WHEN $3 = 'submitting' "
    " THEN now() + $8::bigint * interval '1 millisecond' ELSE lease_until END, "
    "submit_bytes = $9, accept_before = to_timestamp($10::bigint / 1000.0) "
    "WHERE order_id = $1 AND state = 'in_review' AND revision = $2 RETURNING order_id, attempt) "
    "SELECT attempt, pg_notify('order_changed', order_id) FROM decided"};

}  // namespace

absl::StatusOr<OrderForReview> Store::read_review(const ids::OrderId& order_id,
                                                  base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kReadReview, {order_id.value});
  batch.add(kOrderLines, {order_id.value});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  if (results[0].empty()) return absl::NotFoundError("no such order");
  BOOKSTORE_ASSIGN_OR_RETURN(OrderForReview order, postgres::one<OrderForReview>(results[0]));
  BOOKSTORE_ASSIGN_OR_RETURN(order.lines, postgres::all<Line>(results[1]));
  return order;
}

absl::StatusOr<std::vector<OrderForReview>> Store::overdue_reviews(size_t limit,
                                                                   base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kOverdueReviews, {limit}, deadline));
  // Declining needs only the id, revision and clock. Damaged orders that were left out would fill
  // the limit of every sweep.
  std::vector<OrderForReview> overdue;
  postgres::read_each(rows, [&](const postgres::Row& row) {
    overdue.push_back(postgres::as<OrderForReview>(row));
  }).IgnoreError();
  return overdue;
}

absl::StatusOr<std::optional<int32_t>> Store::decide_review(const ReviewDecision& decision,
                                                            base::Deadline deadline) {
  BOOKSTORE_CHECK(is_legal_transition(State::kInReview, decision.to), "review to ",
                  base::absl_view(to_text(decision.to)));
  const bool approved = decision.to == State::kSubmitting;
  // An approval has no reason. Any other decision must give a business rejection reason.
  BOOKSTORE_CHECK(
      approved == decision.reason.empty() && (approved || is_business_rejection(decision.reason)),
      "reason ", decision.reason);
  BOOKSTORE_CRASH_BEFORE(kReview);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kDecideReview,
                  {decision.order_id.value, decision.revision, to_text(decision.to),
                   approved ? Param(std::nullopt) : Param(decision.reason), decision.by,
                   decision.note.empty() ? Param(std::nullopt) : Param(decision.note),
                   Bytes{decision.clock}, decision.lease_ms,
                   approved ? Param(Bytes{decision.submit_bytes}) : Param(std::nullopt),
                   approved ? Param(decision.accept_before_ms) : Param(std::nullopt)},
                  deadline));
  BOOKSTORE_CRASH_AFTER(kReview);
  return postgres::maybe_one<int32_t>(rows);
}

BOOST_DESCRIBE_STRUCT(TakenOverOrder, (),
                      (order_id, attempt, submit_bytes, accept_before_ms, clock))

namespace {

// Every accept_before is stored before a Submit carries it, and the row keeps the greatest one
// (docs/adr/0006). Each end of the lease index has its own subquery, because a single one with OR
// would scan the whole index.
constexpr Statement kTakeOverExpired{R"(
  UPDATE orders.orders
  SET attempt = attempt + 1, lease_until = now() + $2::bigint * interval '1 millisecond',
    accept_before = greatest(accept_before, to_timestamp($3::bigint / 1000.0))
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
