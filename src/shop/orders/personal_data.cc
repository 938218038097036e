#include "orders/personal_data.h"

#include "base/check.h"
#include "base/status.h"
#include "orders/rows.h"
#include "postgres/decode.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(OrderOfEmail, (), (id, customer_id))
BOOST_DESCRIBE_STRUCT(Erasure, (), (finished, unfinished, related))

namespace {

using postgres::Statement;
using postgres::Transaction;

// Serialises retention batches and erasures. Two concurrent ones could otherwise each keep a
// pseudonym because the other's order still has it. The key is arbitrary.
constexpr Statement kLockRetention{"SELECT pg_advisory_xact_lock(1919251557)"};
// Also disables sorting, so that a plan made for a small table still uses its rule's index.
constexpr Statement kTryLockRetention{
    "SELECT pg_try_advisory_xact_lock(1919251557) AS locked, "
    "set_config('enable_sort', 'off', true)"};

// Retention and erasure share the next two conditions on orders.orders o.
// No parcel is owed once a lost dispute has returned all money that was left.
constexpr char kOwesParcel[] = R"(
  (o.state || '' = 'completed' AND o.fulfilment IN ('unshipped', 'partly_shipped') AND NOT EXISTS (
    SELECT FROM orders.dispute d WHERE d.order_id = o.order_id AND d.status = 'lost'
      AND orders.refundable_minor(d.order_id) = 0 OFFSET 0)))";
// The owner may need the buyer's details to settle any of these.
constexpr char kHasOpenClaim[] = R"(
  EXISTS (
    SELECT FROM orders.refund r
    WHERE r.order_id = o.order_id AND r.status || '' NOT IN ('succeeded', 'paid_outside')
      AND NOT orders.is_charged_back(r)
    UNION ALL
    SELECT FROM orders.refund_due due WHERE due.order_id = o.order_id AND NOT o.hidden
    UNION ALL
    SELECT FROM orders.withdrawal w WHERE w.order_id = o.order_id AND num_nulls(w.closed_at) = 1
    UNION ALL
    SELECT FROM orders.dispute d WHERE d.order_id = o.order_id AND d.status || '' IN ('open', 'inquiry')))";

// Ends the next four statements. Each starts with the predicate of a partial index.
constexpr char kAndIsDue[] = R"(
    AND updated_at < now() - $1::bigint * interval '1 millisecond' AND NOT EXISTS (
      SELECT FROM orders.lost_order l WHERE l.order_id = o.order_id AND l.resolved_at IS NULL)
  ORDER BY updated_at LIMIT $2 FOR UPDATE SKIP LOCKED)";

// An order that was rejected after a 202 stays, because it is in its customer's order history.
// `reconcile` needs the row of a lost order.
constexpr postgres::JoinedStatement kDueRejectedOrders{
    R"(
  SELECT order_id FROM orders.orders o WHERE state = 'rejected' AND NOT acknowledged
    AND NOT EXISTS (SELECT FROM orders.cleanup_pending p WHERE p.order_id = o.order_id)
    AND NOT EXISTS (SELECT FROM orders.lost_order l WHERE l.order_id = o.order_id))",
    kAndIsDue,
};
constexpr postgres::JoinedStatement kDueUnsoldKeys{
    R"(
  SELECT order_id FROM orders.orders o WHERE state IN ('rejected', 'failed') AND NOT key_deleted)",
    kAndIsDue,
};
// The checkers' events are stored during the clean-up.
constexpr postgres::JoinedStatement kDueHistories{
    R"(
  SELECT order_id FROM orders.orders o
  WHERE state IN ('completed', 'failed', 'rejected', 'canceled') AND NOT history_deleted
    AND NOT EXISTS (SELECT FROM orders.cleanup_pending p WHERE p.order_id = o.order_id))",
    kAndIsDue,
};
// A shop that records no shipments must not keep addresses for ever, hence the 90 days. They start
// again after a gap in the dates, which makes the age of an order uncertain.
constexpr postgres::JoinedStatement kDuePersonalData{
    R"(
  SELECT order_id FROM orders.orders o
  WHERE state IN ('completed', 'failed', 'rejected', 'canceled') AND anonymised_at IS NULL
    AND NOT (greatest(updated_at, (SELECT gap_at FROM orders.retention_clock))
             > now() - interval '90 days' AND )",           kOwesParcel, ") AND NOT ",
    kHasOpenClaim, kAndIsDue,
};

constexpr Statement kDeleteOrders{
    "WITH keys AS (DELETE FROM orders.idempotency_key WHERE order_id = ANY($1::text[])), "
    "events AS (DELETE FROM orders.event WHERE order_id = ANY($1::text[])), "
    "lines AS (DELETE FROM orders.order_line WHERE order_id = ANY($1::text[])) "
    "DELETE FROM orders.orders WHERE order_id = ANY($1::text[])"};

// A key that a later order has taken over no longer refers to these orders, and is kept.
constexpr Statement kDeleteUnsoldKeys{
    "WITH unsold AS (UPDATE orders.orders SET key_deleted = true "
    " WHERE order_id = ANY($1::text[]) AND state || '' IN ('rejected', 'failed') "
    " RETURNING order_id) "
    "DELETE FROM orders.idempotency_key WHERE order_id = ANY(ARRAY(SELECT order_id FROM unsold))"};

constexpr Statement kDeleteHistories{
    "WITH events AS (DELETE FROM orders.event WHERE order_id = ANY($1::text[])) "
    "UPDATE orders.orders SET history_deleted = true WHERE order_id = ANY($1::text[])"};

// Passes the pseudonyms that no other completed order has. OFFSET 0 makes the planner look up each
// pseudonym once, by index.
constexpr Statement kForgetPurchases{
    "WITH erased AS (SELECT customer_id, customer_key, customer_email FROM orders.orders "
    " WHERE order_id = ANY($1::text[])) "
    "SELECT suggestions.forget_purchases($1::text[], ARRAY("
    " SELECT customer_id FROM (SELECT DISTINCT customer_id FROM erased OFFSET 0) e "
    " WHERE NOT EXISTS (SELECT FROM orders.orders o "
    "  WHERE o.customer_id = e.customer_id AND o.state || '' = 'completed' "
    "  AND o.order_id <> ALL($1::text[]) OFFSET 0) "
    " UNION SELECT encode(customer_key, 'hex') "
    " FROM (SELECT DISTINCT customer_key, customer_email FROM erased OFFSET 0) e WHERE NOT EXISTS ("
    "  SELECT FROM orders.orders o "
    "  WHERE orders.email_key(o.customer_email) = orders.email_key(e.customer_email) "
    "  AND state IN ('completed', 'failed', 'rejected', 'canceled')"
    " AND o.customer_email <> '' AND o.customer_key = e.customer_key "
    "  AND o.state || '' = 'completed' AND o.order_id <> ALL($1::text[]) OFFSET 0)))"};
constexpr Statement kForgetCards{"SELECT payment.forget_cards($1::text[])"};

// No request has the new fingerprint, so a repeat of the key is rejected as reused instead of
// receiving the stored response. personal_data_test.cc lists the columns that must be cleared.
constexpr Statement kAnonymise{
    "WITH cards AS (DELETE FROM orders.card_attempt WHERE order_id = ANY($1::text[])), "
    "notes AS (UPDATE orders.lost_order SET note = '' "
    " WHERE order_id = ANY($1::text[]) AND note IS NOT NULL) "
    "UPDATE orders.orders SET anonymised_at = now(), revision = revision + 1, "
    "customer_name = '', customer_email = '', customer_key = '', customer_id = NULL, "
    "billing_address = ARRAY['', '', '', '', '', billing_address[6]], "
    "shipping_address = CASE WHEN shipping_address IS NOT NULL "
    " THEN ARRAY['', '', '', '', '', shipping_address[6], ''] END, "
    "fingerprint = sha256(''), card_token = NULL, card_last4 = NULL, "
    "fraud_verdict = NULL, fraud_score = NULL, fraud_reasons = '{}', review_note = NULL, "
    "response_body = '', submit_bytes = NULL, recovery_hash = NULL, "
    "language = NULL WHERE order_id = ANY($1::text[])"};
// Follows kAnonymise, which waits for the orders' locks, so that it sees every earlier change.
constexpr Statement kAnonymiseFulfilment{
    "WITH shipments AS (UPDATE orders.shipment "
    " SET tracking_number = '', tracking_url = '', request_hash = NULL "
    " WHERE order_id = ANY($1::text[])), "
    "refunds AS (UPDATE orders.refund SET reason = '', request_hash = NULL "
    " WHERE order_id = ANY($1::text[])) "
    "UPDATE orders.withdrawal SET note = '' WHERE order_id = ANY($1::text[])"};

constexpr Statement kPageOfEmail{
    "SELECT order_id AS id, coalesce(customer_id, '') AS customer_id FROM orders.of_email($1) "
    "WHERE order_id > $2 ORDER BY order_id LIMIT $3"};

// Without MATERIALIZED, PostgreSQL 18 reads the whole primary key to get sorted input for EXCEPT.
constexpr postgres::JoinedStatement kOrdersToErase{
    "WITH own AS (SELECT * FROM orders.of_email($1)), "
    "same_customer AS MATERIALIZED (SELECT order_id FROM orders.orders "
    " WHERE customer_id = ANY(ARRAY(SELECT customer_id FROM own))), "
    "checked AS (SELECT order_id, finished AND (SELECT NOT (",
    kOwesParcel, " OR ", kHasOpenClaim,
    ") FROM orders.orders o WHERE o.order_id = own.order_id) AS finished FROM own)"
    " SELECT ARRAY(SELECT order_id FROM checked WHERE finished ORDER BY 1) AS finished, "
    "ARRAY(SELECT order_id FROM checked WHERE NOT finished ORDER BY 1) AS unfinished, "
    "ARRAY(SELECT order_id FROM same_customer "
    " EXCEPT SELECT order_id FROM own ORDER BY 1) AS related"};

constexpr Statement kFraudRecord{"SELECT record FROM fraud.published_records WHERE order_id = $1"};

absl::Status anonymise(Transaction& transaction, const std::vector<std::string>& order_ids) {
  postgres::Batch batch = transaction.batch();
  batch.add(kForgetPurchases, {order_ids});
  batch.add(kForgetCards, {order_ids});
  batch.add(kDeleteUnsoldKeys, {order_ids});
  batch.add(kAnonymise, {order_ids});
  batch.add(kAnonymiseFulfilment, {order_ids});
  return batch.run(transaction.deadline()).status();
}

struct RuleStatements {
  const Statement& select_due;
  const Statement* apply;  // Null: anonymise().
};

RuleStatements statements_of(RetentionRule rule) {
  switch (rule) {
    case RetentionRule::kRejectedOrders:
      return {kDueRejectedOrders, &kDeleteOrders};
    case RetentionRule::kUnsoldKeys:
      return {kDueUnsoldKeys, &kDeleteUnsoldKeys};
    case RetentionRule::kHistories:
      return {kDueHistories, &kDeleteHistories};
    case RetentionRule::kPersonalData:
      break;
  }
  return {kDuePersonalData, nullptr};
}

}  // namespace

absl::StatusOr<size_t> apply_retention(postgres::Pool& pool, const RetentionBatch& batch,
                                       base::Deadline deadline) {
  BOOKSTORE_CHECK(batch.period_ms > 0, "retention period of ", batch.period_ms, " ms");
  const RuleStatements statements = statements_of(batch.rule);
  std::vector<std::string> order_ids;
  absl::Status done =
      postgres::in_transaction(pool, deadline, [&](Transaction& transaction) -> absl::Status {
        order_ids.clear();
        BOOKSTORE_ASSIGN_OR_RETURN(const bool locked,
                                   postgres::one<bool>(transaction.query(kTryLockRetention)));
        if (!locked) return absl::OkStatus();
        BOOKSTORE_ASSIGN_OR_RETURN(
            order_ids, postgres::all<std::string>(transaction.query(
                           statements.select_due, {batch.period_ms, batch.orders_max})));
        if (order_ids.empty()) return absl::OkStatus();
        if (statements.apply == nullptr) return anonymise(transaction, order_ids);
        return transaction.query(*statements.apply, {order_ids}).status();
      });
  if (!done.ok()) return done;
  return order_ids.size();
}

absl::StatusOr<std::vector<OrderOfEmail>> orders_of_email(postgres::Pool& pool,
                                                          const std::string& email,
                                                          const std::string& after, size_t limit,
                                                          base::Deadline deadline) {
  return postgres::all<OrderOfEmail>(pool.query(kPageOfEmail, {email, after, limit}, deadline));
}

absl::StatusOr<std::string> fraud_record_of(postgres::Pool& pool, const ids::OrderId& order_id,
                                            base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kFraudRecord, {order_id.value}, deadline));
  if (rows.empty()) return absl::NotFoundError("no such order");
  return postgres::one<std::string>(rows);
}

absl::StatusOr<Erasure> erase_customer(postgres::Pool& pool, const std::string& email,
                                       ErasureMode mode, base::Deadline deadline) {
  Erasure erasure;
  absl::Status done =
      postgres::in_transaction(pool, deadline, [&](Transaction& transaction) -> absl::Status {
        BOOKSTORE_RETURN_IF_ERROR(transaction.query(kLockRetention).status());
        BOOKSTORE_ASSIGN_OR_RETURN(
            erasure, postgres::one<Erasure>(transaction.query(kOrdersToErase, {email})));
        if (mode == ErasureMode::kDryRun || erasure.finished.empty() || !erasure.unfinished.empty())
          return absl::OkStatus();
        return anonymise(transaction, erasure.finished);
      });
  if (!done.ok()) return done;
  return erasure;
}

}  // namespace bookstore::orders
