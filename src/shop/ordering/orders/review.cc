#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "orders/rows.h"
#include "orders/store.h"
#include "postgres/decode.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(OrderForReview, (),
                      (order_id, state, revision, total, shipping_class, card_token, clock))

namespace {

using postgres::Bytes;
using postgres::Param;
using postgres::Statement;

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

}  // namespace bookstore::orders
