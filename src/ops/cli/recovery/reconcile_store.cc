#include "cli/recovery/reconcile_store.h"

#include <set>

#include "base/status.h"
#include "causality/vector_clock.h"
#include "payment/calls.h"
#include "postgres/decode.h"

namespace bookstore::cli::reconcile {

BOOST_DESCRIBE_STRUCT(UnmatchedApprovals, (), (count, until))

namespace {

using postgres::Batch;
using postgres::Bytes;
using postgres::column;
using postgres::Statement;

constexpr Statement kTryLock{"SELECT pg_try_advisory_lock(1919247215) AS locked"};

constexpr Statement kCountApprovals{
    "SELECT count(*), coalesce(max(outcome_at), now())::text AS until "
    "FROM payment.ledger WHERE step <> 'cancel' AND outcome IN ('approved', 'differs') "
    "AND outcome_at IS NOT NULL"};
// Counts the approvals of the keys $1. A listing of the provider $3 since $4 does not cover all
// payments; the approvals of the others are counted if $5 is true.
constexpr Statement kMatchApprovals{
    "WITH unlisted AS NOT MATERIALIZED (SELECT order_id FROM payment.participant WHERE provider <> "
    "$3 "
    " OR ($4::bigint > 0 AND created_at < to_timestamp($4::bigint / 1000.0))), "
    "approvals AS NOT MATERIALIZED (SELECT key, order_id FROM payment.ledger WHERE step <> "
    "'cancel' "
    " AND outcome IN ('approved', 'differs') AND outcome_at <= $2::text::timestamptz) "
    "SELECT (SELECT count(*) FROM approvals a WHERE key = ANY($1::text[]) "
    "  AND NOT EXISTS (SELECT FROM unlisted u WHERE u.order_id = a.order_id)) "
    " + (SELECT count(*) FROM approvals JOIN unlisted USING (order_id) WHERE $5) AS approvals"};

constexpr Statement kSettledOperations{
    "SELECT l.key FROM payment.ledger l LEFT JOIN orders.orders o USING (order_id) "
    "WHERE l.key = ANY($1::text[]) AND l.outcome NOT IN ('unknown', 'not_needed') "
    "AND o.state = 'completed' "
    // The capture of a resolved, unsold payment has been returned (docs/protocol.md E9).
    "UNION ALL SELECT key FROM unnest($1::text[]) AS key JOIN payment.published_resolutions "
    "ON order_id = split_part(key, ':', 1) WHERE NOT sold "
    // $2 holds the authorisations of canceled intents.
    "UNION ALL SELECT key FROM payment.ledger JOIN payment.participant USING (order_id) "
    "WHERE key = ANY($2::text[]) AND state = 'aborted'"};

// The corrective refund of a resolved payment has no attempt.
constexpr Statement kDifferingRefunds{
    "SELECT t.order_id FROM unnest($1::text[], $2::text[], $3::text[], $4::text[]) "
    " AS t(order_id, key, outcome, attempt_id) JOIN orders.orders o USING (order_id) "
    "LEFT JOIN payment.published_refund_attempts a ON a.order_id = t.order_id AND NOT a.replaced "
    " AND a.provider_refund_id = split_part(t.key, ':', 3) "
    "WHERE o.state NOT IN ('rejected', 'failed', 'canceled') "
    "AND t.attempt_id NOT LIKE '%:correction:%' AND coalesce(a.status, 'failed') <> "
    " CASE t.outcome WHEN 'approved' THEN 'succeeded' WHEN 'open' THEN 'pending' ELSE 'failed' "
    "END"};
constexpr Statement kRequestRefundSyncs{
    "SELECT orders.request_refund_sync(order_id) FROM unnest($1::text[]) AS order_id"};

constexpr Statement kOrderRecords{
    "WITH wanted AS (SELECT unnest($1::text[]) AS order_id "
    " UNION SELECT order_id FROM orders.lost_order WHERE charged "
    " UNION SELECT order_id COLLATE \"default\" FROM orders.orders o "
    "  FULL JOIN inventory.participant h USING (order_id) "
    "  FULL JOIN payment.participant p USING (order_id) "
    "  WHERE CASE WHEN o.state = 'completed' "
    "   THEN (h.state, p.state) IS DISTINCT FROM ('committed', 'committed') "
    "   ELSE o.state NOT IN ('rejected', 'failed', 'canceled') "
    "    OR h.state NOT IN ('voted_no', 'aborted') OR p.state NOT IN ('voted_no', 'aborted') END) "
    "SELECT w.order_id, o.state, o.reason, o.revision, o.executor_index, o.key_hash, o.currency, "
    " o.total_minor, lines.*, ledger.*, h.state AS hold, p.state AS payment, p.intent_id, "
    " coalesce(nullif(h.reason, ''), p.reason) AS refusal, "
    " lost.charged, lost.key_hash AS lost_key_hash, "
    " EXISTS (SELECT FROM payment.vault v WHERE v.token = o.card_token "
    "  AND v.order_id = o.order_id AND v.decline_code IS NULL) AS has_card "
    "FROM wanted w LEFT JOIN orders.orders o ON o.order_id = w.order_id "
    "LEFT JOIN inventory.participant h ON h.order_id = w.order_id "
    "LEFT JOIN payment.participant p ON p.order_id = w.order_id "
    "LEFT JOIN orders.lost_order lost ON lost.order_id = w.order_id "
    "CROSS JOIN LATERAL (SELECT coalesce(array_agg(l.book_id), '{}') AS book_ids, "
    "  coalesce(array_agg(l.quantity), '{}') AS quantities, "
    "  coalesce(array_agg(coalesce(s.free, 0)), '{}') AS free "
    " FROM orders.order_line l LEFT JOIN inventory.stock s ON s.book_id = l.book_id "
    " WHERE l.order_id = w.order_id) lines "
    "CROSS JOIN LATERAL (SELECT coalesce(array_agg(step), '{}') AS steps, "
    "  coalesce(array_agg(outcome), '{}') AS outcomes, coalesce(array_agg(reason), '{}') AS "
    "reasons "
    " FROM payment.ledger WHERE order_id = w.order_id) ledger"};

constexpr Statement kLockFencedCluster{
    "SELECT 1 FROM executor.cluster WHERE closed_code = 'reconciling' FOR UPDATE"};
constexpr Statement kLockUnchangedOrders{
    "SELECT 1 FROM orders.orders o JOIN unnest($1::text[], $2::bigint[]) AS t(order_id, revision) "
    "USING (order_id, revision) ORDER BY order_id FOR UPDATE OF o"};

// As in the projection, skipping `accepted` adds two revisions. The checkers still have the data of
// a `received` order.
constexpr Statement kChangeRows{
    "WITH t AS (SELECT * FROM unnest($1::text[], $2::text[], $3::text[]) AS t(order_id, state, "
    "reason)), "
    "pending AS (INSERT INTO orders.cleanup_pending (order_id, checked_attempt, instances, clock) "
    " SELECT order_id, attempt, '{}', clock FROM orders.orders "
    " WHERE order_id = ANY($1::text[]) AND state = 'received' ON CONFLICT DO NOTHING) "
    "UPDATE orders.orders o SET state = t.state, reason = nullif(t.reason, ''), updated_at = "
    "now(), "
    " revision = revision + 1 + (o.state = 'submitting')::int FROM t WHERE o.order_id = t.order_id "
    "RETURNING pg_notify('order_changed', o.order_id)"};

// $3 is the clock of a new row.
constexpr Statement kChangeHolds{
    "WITH t AS (SELECT t.*, h.state IS NOT NULL AS was_held, "
    "  coalesce(h.book_ids, l.book_ids) AS book_ids, coalesce(h.quantities, l.quantities) AS "
    "quantities "
    " FROM unnest($1::text[], $2::text[]) AS t(order_id, state) "
    " LEFT JOIN inventory.participant h ON h.order_id = t.order_id "
    " CROSS JOIN LATERAL (SELECT array_agg(book_id) AS book_ids, array_agg(quantity::bigint) AS "
    "quantities "
    "  FROM orders.order_line WHERE order_id = t.order_id) l), "
    "changed AS (INSERT INTO inventory.participant (order_id, state, fencing_token, book_ids, "
    "quantities, clock) "
    " SELECT order_id, state, highest, book_ids, quantities, $3 FROM t, inventory.fencing_token "
    " ON CONFLICT (order_id) DO UPDATE SET state = excluded.state, changed_at = now()) "
    "UPDATE inventory.stock s SET held = s.held + d.held, sold = s.sold + d.sold "
    "FROM (SELECT book_id, sum(quantity * ((state = 'prepared')::int - was_held::int)) AS held, "
    "  sum(quantity * (state = 'committed')::int) AS sold "
    " FROM t, unnest(book_ids, quantities) AS line(book_id, quantity) GROUP BY book_id) d "
    "WHERE s.book_id = d.book_id"};

// Restores what the database has lost of captured payments: the row, or the intent's id.
constexpr Statement kRestoreIntents{
    "INSERT INTO payment.participant AS p (order_id, state, fencing_token, token, currency, "
    "amount_minor, "
    " clock, provider, payment_method_id, intent_id) "
    "SELECT t.order_id, 'preparing', highest, card_token, currency, total_minor, $4, $3, "
    " coalesce(vault.payment_method_id, ''), t.intent_id "
    "FROM unnest($1::text[], $2::text[]) AS t(order_id, intent_id) JOIN orders.orders USING "
    "(order_id) "
    "LEFT JOIN payment.vault ON token = card_token, payment.fencing_token WHERE card_token IS NOT "
    "NULL "
    "ON CONFLICT (order_id) DO UPDATE SET intent_id = excluded.intent_id "
    "WHERE p.state = 'preparing' AND p.intent_id IS NULL"};
// The table's trigger allows a final state only after `committing` or `aborting`.
constexpr Statement kBeginPaymentChanges{
    "UPDATE payment.participant p SET changed_at = now(), "
    " state = CASE WHEN t.state = 'committed' THEN 'committing' ELSE 'aborting' END "
    "FROM unnest($1::text[], $2::text[]) AS t(order_id, state) WHERE p.order_id = t.order_id"};
// Also ends the ledger entries that payment will no longer carry out. $3 is the clock of a new row.
constexpr Statement kFinishPaymentChanges{
    "WITH t AS (SELECT * FROM unnest($1::text[], $2::text[]) AS t(order_id, state)), "
    "changed AS (UPDATE payment.participant p SET state = t.state FROM t WHERE p.order_id = "
    "t.order_id), "
    "added AS (INSERT INTO payment.participant (order_id, state, fencing_token, token, currency, "
    "amount_minor, clock) "
    " SELECT order_id, t.state, highest, coalesce(card_token, ''), currency, total_minor, $3 "
    " FROM t JOIN orders.orders USING (order_id), payment.fencing_token "
    " WHERE NOT EXISTS (SELECT FROM payment.participant p WHERE p.order_id = t.order_id)) "
    "UPDATE payment.ledger l SET outcome = 'not_needed', outcome_at = now() FROM t "
    "WHERE l.order_id = t.order_id AND l.outcome = 'unknown' "
    "AND (t.state <> 'aborting' OR l.step = 'capture')"};

constexpr Statement kWriteLedger{
    "INSERT INTO payment.ledger AS l (key, order_id, step, currency, amount_minor, outcome, "
    "reason, outcome_at) "
    "SELECT t.order_id || ':' || t.step, t.*, now() FROM unnest($1::text[], $2::text[], "
    "$3::text[], "
    " $4::bigint[], $5::text[], $6::text[]) AS t(order_id, step, currency, amount_minor, outcome, "
    "reason) "
    "ON CONFLICT (key) DO UPDATE SET outcome = excluded.outcome, reason = excluded.reason, "
    " outcome_at = now() WHERE l.outcome IN ('unknown', 'not_needed')"};

// An existing row is replaced only when its order turns out to be charged, which reopens it.
constexpr Statement kRecordLostOrders{
    "INSERT INTO orders.lost_order (order_id, charged, key_hash, currency, amount_minor, items, "
    "source, cause, charge_unknown) "
    "SELECT order_id, charged = 1, nullif(key_hash, ''), currency, amount_minor, items, source, "
    "cause, charge_unknown = 1 "
    "FROM unnest($1::text[], $2::int[], $3::bytea[], $4::text[], $5::bigint[], $6::text[], "
    " $7::text[], $8::text[], $9::int[]) AS t(order_id, charged, key_hash, currency, "
    " amount_minor, items, source, cause, charge_unknown) "
    "ON CONFLICT (order_id) DO UPDATE SET charged = excluded.charged, "
    " charge_unknown = excluded.charge_unknown, key_hash = excluded.key_hash, "
    " currency = excluded.currency, amount_minor = excluded.amount_minor, source = "
    "excluded.source, "
    " cause = excluded.cause, resolved_at = NULL, note = NULL"};

// Finds a checkout that began after the plan was made and repeats a charged lost order.
constexpr Statement kUnplannedRepeats{
    "SELECT 1 FROM orders.orders JOIN orders.lost_order USING (key_hash) "
    "WHERE charged AND state IN ('received', 'awaiting_payment', 'in_review', 'submitting', "
    "'accepted') LIMIT 1"};

std::string provider_of(const ProviderPage& page) {
  return page.provider().empty() ? "sandbox" : page.provider();
}

absl::Status add_differing_refunds(postgres::Pool& pool, const ProviderPage& page, Records& records,
                                   base::Deadline deadline) {
  std::vector<std::string_view> order_ids, keys, outcomes, attempt_ids;
  for (const auto& operation : page.operations()) {
    if (operation.kind() != "refund") continue;
    order_ids.push_back(operation.order_id());
    keys.push_back(operation.key());
    outcomes.push_back(operation.outcome());
    attempt_ids.push_back(operation.attempt_id());
  }
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query(kDifferingRefunds, {order_ids, keys, outcomes, attempt_ids}, deadline));
  return postgres::read_each(rows, [&](const postgres::Row& row) {
    records.differing_refunds.insert(row.text("order_id"));
  });
}

void read_order_records(const postgres::Row& row, Records& records) {
  OrderRecords& order = records.orders[row.text("order_id")];
  if (!row.is_null("hold"))
    order.hold = postgres::parsed(row, "hold", ::bookstore::inventory::parse_state);
  if (!row.is_null("payment"))
    order.payment = postgres::parsed(row, "payment", ::bookstore::payment::parse_state);
  order.refusal = row.raw("refusal");
  order.intent_id = row.raw("intent_id");
  const auto steps = row.texts("steps"), outcomes = row.texts("outcomes"),
             reasons = row.texts("reasons");
  for (size_t i = 0; i < steps.size() && row.status().ok(); ++i) {
    const auto outcome = ::bookstore::payment::parse_outcome(outcomes[i]);
    if (!outcome) return row.reject("outcome", "has an invalid value");
    order.ledger[steps[i]] = {*outcome, reasons[i]};
  }
  if (!row.is_null("charged"))
    order.lost = LostOrder{row.boolean("charged"), row.maybe_text("lost_key_hash").value_or("")};
  if (row.is_null("state")) return;
  order.row = StoredOrder{.state = postgres::parsed(row, "state", orders::state_from_text),
                          .reason = std::string(row.raw("reason")),
                          .revision = row.int64("revision"),
                          .executor_index = static_cast<uint64_t>(row.int64("executor_index")),
                          .key_hash = row.text("key_hash"),
                          .amount = {row.text("currency"), row.int64("total_minor")},
                          .has_card = row.boolean("has_card")};
  const auto book_ids = row.texts("book_ids");
  const auto quantities = row.int64s("quantities"), free = row.int64s("free");
  for (size_t i = 0; i < book_ids.size() && row.status().ok(); ++i) {
    order.row->lines.push_back({book_ids[i], quantities[i]});
    records.free_stock[book_ids[i]] = free[i];
  }
}

template <class Predicate>
std::vector<const OrderPlan*> plans_where(const Plan& plan, Predicate predicate) {
  std::vector<const OrderPlan*> selected;
  for (const OrderPlan& order : plan.orders) {
    if (predicate(order)) selected.push_back(&order);
  }
  return selected;
}

void add_ledger_writes(const Plan& plan, Batch& batch) {
  std::vector<std::string_view> order_ids, steps, currencies, outcomes, reasons;
  std::vector<int64_t> amounts;
  for (const OrderPlan& order : plan.orders) {
    for (const auto& [step, operation] : order.ledger) {
      order_ids.push_back(order.order_id);
      steps.push_back(step);
      currencies.push_back(operation.amount.currency);
      amounts.push_back(operation.amount.minor);
      outcomes.push_back(::bookstore::payment::name_of(operation.outcome));
      reasons.push_back(operation.reason);
    }
  }
  batch.add(kWriteLedger, {order_ids, steps, currencies, amounts, outcomes, reasons});
}

void add_state_changes(const Plan& plan, Batch& batch) {
  const Bytes clock{causality::VectorClock().encode()};
  const auto rows = plans_where(plan, [](const OrderPlan& o) { return o.row.has_value(); });
  batch.add(kChangeRows, {column(rows, &OrderPlan::order_id),
                          column(rows, [](const OrderPlan& o) { return to_text(o.row->state); }),
                          column(rows, [](const OrderPlan& o) { return o.row->reason; })});
  const auto holds = plans_where(plan, [](const OrderPlan& o) { return o.hold.has_value(); });
  batch.add(kChangeHolds,
            {column(holds, &OrderPlan::order_id),
             column(holds, [](const OrderPlan& o) { return name_of(*o.hold); }), clock});
  const auto intents = plans_where(plan, [](const OrderPlan& o) {
    return o.payment == PaymentState::kCommitted && !o.intent_id.empty();
  });
  batch.add(kRestoreIntents, {column(intents, &OrderPlan::order_id),
                              column(intents, &OrderPlan::intent_id), plan.provider, clock});
  const auto payments = plans_where(plan, [](const OrderPlan& o) { return o.payment.has_value(); });
  const postgres::Param ids = column(payments, &OrderPlan::order_id);
  const postgres::Param states =
      column(payments, [](const OrderPlan& o) { return name_of(*o.payment); });
  batch.add(kBeginPaymentChanges, {ids, states});
  batch.add(kFinishPaymentChanges, {ids, states, clock});
}

void add_lost_orders(const Plan& plan, Batch& batch) {
  const auto lost = plans_where(plan, [](const OrderPlan& o) { return o.lost.has_value(); });
  batch.add(kRecordLostOrders,
            {column(lost, &OrderPlan::order_id),
             column(lost, [](const OrderPlan& o) { return o.lost->charged ? 1 : 0; }),
             column(lost, [](const OrderPlan& o) { return Bytes{o.lost->key_hash}; }),
             column(lost, [](const OrderPlan& o) { return o.lost->amount.currency; }),
             column(lost, [](const OrderPlan& o) { return o.lost->amount.minor; }),
             column(lost, [](const OrderPlan& o) { return o.lost->items; }),
             column(lost, [](const OrderPlan& o) { return o.lost->source; }),
             column(lost, [](const OrderPlan& o) { return o.lost->cause; }),
             column(lost, [](const OrderPlan& o) { return o.lost->charge_unknown ? 1 : 0; })});
}

absl::Status write_plan(postgres::Transaction& transaction, const Plan& plan) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto fenced, transaction.query(kLockFencedCluster));
  if (fenced.empty())
    return absl::FailedPreconditionError("another command replaced the cluster during this run");
  const auto changed = plans_where(plan, [](const OrderPlan& o) {
    return o.revision > 0 && (o.changes_anything() || o.action == Action::kAbort);
  });
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto unchanged,
      transaction.query(kLockUnchangedOrders, {column(changed, &OrderPlan::order_id),
                                               column(changed, &OrderPlan::revision)}));
  if (unchanged.rows() != changed.size()) return absl::AbortedError("an order has changed");
  Batch batch = transaction.batch();
  add_ledger_writes(plan, batch);
  add_state_changes(plan, batch);
  add_lost_orders(plan, batch);
  const size_t repeats = batch.add(kUnplannedRepeats, {});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(transaction.deadline()));
  if (!results[repeats].empty()) return absl::AbortedError("a lost order is being repeated");
  return absl::OkStatus();
}

// Runs a statement that reads every order. The transaction lets it run until `deadline`, instead of
// for at most postgres::kServerTimeoutMs.
absl::StatusOr<postgres::Result> scan_orders(postgres::Pool& pool, const Statement& statement,
                                             std::vector<postgres::Param> params,
                                             base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const postgres::Lease connection, pool.acquire(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(auto transaction, postgres::Transaction::begin(*connection, deadline));
  return transaction.query(statement, std::move(params));
}

}  // namespace

absl::StatusOr<UnmatchedApprovals> count_approvals(postgres::Pool& pool, base::Deadline deadline) {
  return postgres::one<UnmatchedApprovals>(scan_orders(pool, kCountApprovals, {}, deadline));
}

absl::Status match_approvals(postgres::Pool& pool, const ProviderPage& page,
                             UnmatchedApprovals& unmatched, base::Deadline deadline) {
  std::vector<std::string> keys;
  for (const auto& operation : page.operations()) {
    keys.push_back(operation.key());
    // An intent has no separate operation for its cancellation.
    if (operation.kind() == payment::kAuthoriseStep)
      keys.push_back(payment::step_key(operation.order_id(), payment::kVoidStep));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kMatchApprovals,
                                        {keys, unmatched.until, provider_of(page), page.since_ms(),
                                         !unmatched.unlisted_subtracted},
                                        deadline));
  unmatched.unlisted_subtracted = true;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto matched, postgres::one<int64_t>(rows));
  unmatched.count -= matched;
  return absl::OkStatus();
}

absl::Status add_provider_page(postgres::Pool& pool, const ProviderPage& page, Records& records,
                               base::Deadline deadline) {
  records.provider = provider_of(page);
  BOOKSTORE_RETURN_IF_ERROR(add_differing_refunds(pool, page, records, deadline));
  std::vector<std::string_view> keys, canceled;
  for (const auto& operation : page.operations()) {
    keys.push_back(operation.key());
    if (operation.closed()) canceled.push_back(operation.key());
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kSettledOperations, {keys, canceled}, deadline));
  std::set<std::string_view> settled;
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::read_each(rows, [&](const postgres::Row& row) { settled.insert(row.raw("key")); }));
  for (const auto& operation : page.operations()) {
    if (operation.kind() == "refund" || settled.contains(operation.key())) continue;
    const auto outcome = operation.outcome() == "open"
                             ? Outcome::kUnknown
                             : ::bookstore::payment::parse_outcome(operation.outcome());
    if (!outcome) {
      return absl::UnknownError("the operation " + operation.key() + " has the unknown outcome '" +
                                operation.outcome() + "'");
    }
    Operations& operations = records.orders[operation.order_id()].provider;
    // Of several intents of one order, the one that is not canceled counts.
    if (operation.closed() && operations.contains(operation.kind())) continue;
    operations[operation.kind()] = {*outcome,
                                    operation.reason(),
                                    {operation.amount().currency(), operation.amount().minor()},
                                    operation.closed(),
                                    operation.key_hash(),
                                    operation.intent_id()};
  }
  return absl::OkStatus();
}

absl::Status add_database_records(postgres::Pool& pool, Records& records, base::Deadline deadline) {
  std::vector<std::string_view> ids;
  ids.reserve(records.orders.size());
  for (const auto& [id, order] : records.orders) ids.push_back(id);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, scan_orders(pool, kOrderRecords, {ids}, deadline));
  return postgres::read_each(rows,
                             [&](const postgres::Row& row) { read_order_records(row, records); });
}

absl::StatusOr<cluster_record::ClusterId> apply_plan(postgres::Pool& pool, const Plan& plan,
                                                     const cluster_record::NewCluster& known,
                                                     base::Random& random,
                                                     base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const postgres::Lease connection, pool.acquire(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(auto transaction, postgres::Transaction::begin(*connection, deadline));
  BOOKSTORE_RETURN_IF_ERROR(write_plan(transaction, plan));
  BOOKSTORE_ASSIGN_OR_RETURN(auto id,
                             cluster_record::begin_new_cluster(transaction, known, random));
  BOOKSTORE_RETURN_IF_ERROR(transaction.commit());
  return id;
}

absl::Status request_refund_syncs(postgres::Pool& pool, const Plan& plan, base::Deadline deadline) {
  const std::vector<std::string> ids(plan.differing_refunds.begin(), plan.differing_refunds.end());
  return pool.query(kRequestRefundSyncs, {ids}, deadline).status();
}

absl::Status lock_reconciliation(postgres::Connection& connection, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool locked,
                             postgres::one<bool>(connection.query(kTryLock, {}, deadline)));
  if (locked) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "another 'reconcile' or 'cluster force-new' is running on this database; wait for it to end");
}

BOOST_DESCRIBE_STRUCT(LostOrder, (),
                      (charged, key_hash, amount, items, source, cause, charge_unknown))
BOOST_DESCRIBE_STRUCT(UnresolvedOrder, (), (order_id, lost))

namespace {

constexpr postgres::Statement kUnresolvedLostOrders{
    "SELECT order_id, charged, coalesce(key_hash, '') AS key_hash, currency, amount_minor, items, "
    "source, cause, charge_unknown FROM orders.lost_order "
    "WHERE resolved_at IS NULL ORDER BY order_id"};
constexpr postgres::Statement kResolveLostOrder{
    "UPDATE orders.lost_order SET resolved_at = now(), note = $2 "
    "WHERE order_id = $1 AND resolved_at IS NULL"};
constexpr postgres::Statement kResolutionNote{
    "SELECT note FROM orders.lost_order WHERE order_id = $1 AND note IS NOT NULL"};

}  // namespace

absl::StatusOr<std::vector<UnresolvedOrder>> unresolved_lost_orders(postgres::Pool& pool,
                                                                    base::Deadline deadline) {
  return postgres::all<UnresolvedOrder>(pool.query(kUnresolvedLostOrders, {}, deadline));
}

absl::Status resolve_lost_order(postgres::Pool& pool, const std::string& order_id,
                                const std::string& note, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kResolveLostOrder, {order_id, note}, deadline));
  if (rows.affected() == 1) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto earlier, postgres::maybe_one<std::string>(pool.query(
                                                     kResolutionNote, {order_id}, deadline)));
  if (earlier)
    return absl::FailedPreconditionError(order_id + " was already resolved, with the note '" +
                                         *earlier + "'; nothing was changed");
  return absl::NotFoundError(order_id +
                             " is not a lost order; './bookstore reconcile --dry-run' lists them");
}

std::string remedy_for(const LostOrder& lost) {
  if (lost.charge_unknown)
    return "it was completed, but the provider has no capture: find out whether it was paid; a "
           "repeated checkout is charged";
  if (!lost.charged) return "do not ship it; the shopper can order again";
  return std::string("refund it at the provider or ship it, and recount the stock") +
         (lost.key_hash.empty() ? "; its key is unknown, so a repeated checkout is charged again"
                                : "");
}

}  // namespace bookstore::cli::reconcile
