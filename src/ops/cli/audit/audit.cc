#include "cli/audit/audit.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/status.h"
#include "cli/audit/damaged_orders.h"
#include "cli/audit/refund_queries.h"
#include "json/encode.h"
#include "json/json.h"
#include "postgres/decode.h"

namespace bookstore::cli {
namespace {

using postgres::Connection;
using postgres::Statement;
using postgres::Transaction;

constexpr base::DurationMs kPollIntervalMs = 50;

// The relations that grow with the number of orders. The queries read them through temporary views
// of the same names, which apply `condition` with the first audited order id in place of FIRST.
struct AuditedRelation {
  const char* schema;
  const char* name;
  const char* condition = "order_id >= FIRST";
};
constexpr AuditedRelation kAuditedRelations[] = {
    {"orders", "published_order_states"},
    {"orders", "orders"},
    {"orders", "order_line"},
    {"orders", "shipment"},
    {"orders", "refund"},
    {"orders", "unmatched_refund"},
    {"inventory", "published_holds"},
    {"payment", "published_payments"},
    {"payment", "resolution"},
    {"payment", "published_refund_attempts"},
    {"payment", "published_ledger_entries", "key >= FIRST"},
    // The ledger's index has another collation than that of the payments.
    {"payment", "published_audit",
     "CASE name WHEN 'ledger' THEN subject COLLATE \"default\" >= FIRST ELSE subject >= FIRST "
     "END"},
    {"sandbox", "published_ledger", "key >= FIRST"},
    {"sandbox", "published_refunds", "key >= FIRST"}};

// The statistics underestimate the newest orders, and a nested loop over them takes quadratic time.
constexpr Statement kAvoidNestedLoops{"SELECT set_config('enable_nestloop', 'off', true)"};

// Violations that inventory and payment each find in their own schema.
constexpr Statement kStock{
    "SELECT name, subject, expected, found, count(*) OVER () AS wrong "
    "FROM inventory.published_audit ORDER BY name, subject LIMIT $1"};
constexpr Statement kPayments{
    "SELECT name, subject, expected, found, count(*) OVER () AS wrong "
    "FROM pg_temp.published_audit ORDER BY name, subject LIMIT $1"};

// The copy of the provider's ledger, and the orders that are not compared with it.
constexpr char kCreateTemporaryTables[] =
    "CREATE TEMP TABLE provider_ledger (key text, order_id text, kind text, outcome text,"
    "  currency text, amount_minor bigint, reason text, intent_id text);"
    "CREATE TEMP TABLE provider_refunds (provider_refund_id text, order_id text, attempt_id text,"
    "  outcome text, currency text, amount_minor bigint);"
    "CREATE TEMP TABLE exempt (order_id text PRIMARY KEY)";
constexpr Statement kDatabaseTime{"SELECT now()::text AS now"};
constexpr Statement kCopyPage{
    "WITH page AS (SELECT * FROM unnest($1::text[], $2::text[], $3::text[], $4::text[],"
    "  $5::text[], $6::bigint[], $7::text[], $8::text[], $9::text[])"
    "  AS t(key, order_id, kind, outcome, currency, minor, reason, intent_id, attempt_id)"
    "  WHERE order_id >= $10), "
    "refunds AS (INSERT INTO pg_temp.provider_refunds"
    "  SELECT split_part(key, ':', 3), order_id, attempt_id, outcome, currency, minor"
    "  FROM page WHERE kind = 'refund') "
    "INSERT INTO pg_temp.provider_ledger "
    "SELECT key, order_id, kind, outcome, currency, minor, reason, intent_id "
    "FROM page WHERE kind <> 'refund'"};
constexpr Statement kCopySandbox{
    "WITH refunds AS (INSERT INTO pg_temp.provider_refunds"
    "  SELECT provider_refund_id, order_id, attempt_id, outcome, currency, amount_minor"
    "  FROM pg_temp.published_refunds) "
    "INSERT INTO pg_temp.provider_ledger "
    "SELECT key, split_part(key, ':', 1), kind, outcome, currency, amount_minor, reason,"
    "       intent_id "
    "FROM pg_temp.published_ledger"};
// The copy precedes the snapshot, so every operation in it has its ledger entry (docs/protocol.md
// M1). However, it may lack operations whose outcome arrived after it began, at time $1; the next
// audit checks those orders. Lost orders are reported by kLost only. The copy has no payments of
// another provider than $2, and none that began before $3.
constexpr Statement kExempt{
    "INSERT INTO pg_temp.exempt SELECT order_id FROM pg_temp.published_ledger_entries "
    "WHERE outcome_at BETWEEN $1::timestamptz AND clock_timestamp() "
    "UNION SELECT order_id FROM pg_temp.published_payments "
    "WHERE provider <> $2 OR ($3::bigint > 0 AND created_at < to_timestamp($3::bigint / 1000.0))"
    "  OR changed_at BETWEEN $1::timestamptz AND clock_timestamp() "
    "UNION SELECT order_id FROM orders.published_lost_orders"};
// A capture outside the shop that was refunded in full counts as a cancellation (docs/protocol.md
// A7).
constexpr Statement kDropRefundedCaptures{
    "DELETE FROM pg_temp.provider_ledger WHERE intent_id IN ("
    "  SELECT intent_id FROM pg_temp.provider_ledger c"
    "  WHERE kind = 'capture' AND reason = 'refunded' AND NOT EXISTS ("
    "    SELECT FROM pg_temp.published_payments p"
    "    WHERE p.order_id = c.order_id AND p.state IN ('committing', 'committed')))"};

// Compares the resolved payments (docs/protocol.md E9) that have not changed since time $2.
// kExemptResolved then excludes them from the comparisons that expect the requested amounts.
constexpr Statement kResolutions{
    "SELECT 'resolved' AS name, order_id AS subject,"
    "       format('a capture of %s and corrective refunds of %s', captured_minor,"
    "              refunded_minor) AS expected,"
    "       format('%s and %s', coalesce(captured, 0), coalesce(refunded, 0)) AS found,"
    "       count(*) OVER () AS wrong "
    "FROM pg_temp.resolution r JOIN pg_temp.published_payments USING (order_id) "
    "LEFT JOIN (SELECT order_id, sum(amount_minor) AS captured FROM pg_temp.provider_ledger"
    "  WHERE kind = 'capture' AND outcome = 'approved' GROUP BY 1) c USING (order_id) "
    "LEFT JOIN (SELECT order_id, sum(amount_minor) AS refunded FROM pg_temp.provider_refunds"
    "  WHERE attempt_id LIKE '%:correction:%' AND outcome <> 'declined' GROUP BY 1) f"
    "  USING (order_id) "
    "WHERE (captured_minor, refunded_minor) <> (coalesce(captured, 0), coalesce(refunded, 0))"
    "  AND changed_at NOT BETWEEN $2::timestamptz AND clock_timestamp()"
    "  AND NOT EXISTS (SELECT FROM pg_temp.exempt e WHERE e.order_id = r.order_id) "
    "ORDER BY order_id LIMIT $1"};
constexpr Statement kExemptResolved{
    "INSERT INTO pg_temp.exempt SELECT order_id FROM pg_temp.resolution "
    "ON CONFLICT DO NOTHING"};

// Every authorisation at the provider has a ledger entry (M1), and every approval in the ledger has
// an operation. An intent has only its current status, which kOpenIntents and kOrders compare.
constexpr Statement kLedger{
    "SELECT 'ledger' AS name, key AS subject, 'a ledger entry and its operation' AS expected,"
    "       format('entry %s; operation %s', coalesce(l.outcome, 'missing'),"
    "              coalesce(p.outcome, 'missing')) AS found, count(*) OVER () AS wrong "
    "FROM pg_temp.published_ledger_entries l FULL JOIN pg_temp.provider_ledger p USING (key) "
    "WHERE ((l.key IS NULL AND kind = 'authorise')"
    "    OR (p.key IS NULL AND step <> 'void' AND l.outcome IN ('approved', 'differs')))"
    "  AND NOT EXISTS (SELECT FROM pg_temp.exempt e WHERE e.order_id = split_part(key, ':', 1)) "
    "ORDER BY key LIMIT $1"};
// Finds intents that hold money, or can still be confirmed, and that payment will never end.
constexpr Statement kOpenIntents{
    "SELECT 'authorised' AS name, order_id AS subject,"
    "       'no open authorisation of a payment that is over' AS expected,"
    "       format('%s is %s; payment %s', i.intent_id, outcome, coalesce(state, 'no row')) AS "
    "found,"
    "       count(*) OVER () AS wrong "
    "FROM pg_temp.provider_ledger i LEFT JOIN pg_temp.published_payments p USING (order_id) "
    "WHERE kind = 'authorise' AND outcome IN ('approved', 'open')"
    "  AND (state IN ('aborted', 'voted_no') OR p.intent_id IS DISTINCT FROM i.intent_id)"
    "  AND NOT EXISTS (SELECT FROM pg_temp.provider_ledger c"
    "                  WHERE c.intent_id = i.intent_id AND c.kind = 'capture')"
    "  AND NOT EXISTS (SELECT FROM pg_temp.exempt e WHERE e.order_id = i.order_id) "
    "ORDER BY order_id LIMIT $1"};
constexpr Statement kCapturesWithoutOrder{
    "SELECT 'orphaned' AS name, order_id AS subject, 'an order for every capture' AS expected,"
    "       format('a capture of %s %s and no order', amount_minor, currency) AS found,"
    "       count(*) OVER () AS wrong "
    "FROM pg_temp.provider_ledger p WHERE kind = 'capture' AND outcome = 'approved'"
    "  AND NOT EXISTS (SELECT FROM pg_temp.published_order_states o WHERE o.order_id = p.order_id)"
    "  AND NOT EXISTS (SELECT FROM pg_temp.exempt e WHERE e.order_id = p.order_id) "
    "ORDER BY order_id LIMIT $1"};
constexpr Statement kLost{
    "SELECT 'lost' AS name, order_id AS subject, 'a resolved lost order' AS expected,"
    "       CASE WHEN charged THEN format('unresolved; charged %s %s', amount_minor, currency)"
    "            ELSE 'unresolved; no capture' END AS found, count(*) OVER () AS wrong "
    "FROM orders.published_lost_orders WHERE resolved_at IS NULL ORDER BY order_id LIMIT $1"};

constexpr Statement kUnfinished{
    "SELECT order_id FROM orders.published_order_states "
    "WHERE state IN ('accepted', 'executing', 'needs_attention')"};
// $2 holds orders that were unfinished before the log was read and are not in it. An order leaves
// the log only after its row is final (docs/protocol.md F3), so those still unfinished are lost.
constexpr Statement kUnlogged{
    "SELECT 'logged' AS name, order_id AS subject, 'an order in the executor''s log' AS expected,"
    "       format('%s, but unknown to the leader', state) AS found, count(*) OVER () AS wrong "
    "FROM orders.published_order_states WHERE order_id = ANY ($2::text[])"
    "  AND state IN ('accepted', 'executing', 'needs_attention') ORDER BY order_id LIMIT $1"};

// Cross-service invariants: an order's state must agree with its stock hold and its payment. An
// order that is in flight or needs attention may be in any intermediate state. If $2 is true, an
// in-flight order is itself a violation. Captures are compared only if $3 is true. An order is
// authorised while it awaits payment or review. If it ends unsold and $2 is
// false, the sweeper has a minute to release the authorisation.
constexpr Statement kOrders{
    "WITH captures AS ("
    "  SELECT order_id, count(*) AS n,"
    "         sum(amount_minor) AS minor, min(currency) AS currency"
    "  FROM pg_temp.provider_ledger WHERE kind = 'capture' AND outcome = 'approved' GROUP BY 1), "
    "counted AS ("
    "  SELECT order_id, coalesce(o.state, 'no order') AS state, o.reason, o.total_minor,"
    "         o.currency, coalesce(h.state, 'none') AS hold, coalesce(p.state, 'none') AS payment,"
    "         coalesce(c.n, 0) AS captures, c.minor, c.currency AS captured_currency,"
    "         CASE"
    "           WHEN o.state IN ('awaiting_payment', 'in_review')"
    "             THEN p.state IN ('preparing', 'prepared')"
    "           ELSE p.state IN ('preparing', 'prepared', 'aborting') AND NOT $2"
    "             AND o.state <> 'received' AND o.updated_at > now() - interval '1 minute'"
    "         END AS may_be_authorised"
    "  FROM pg_temp.published_order_states o"
    "  FULL JOIN pg_temp.published_holds h USING (order_id)"
    "  FULL JOIN pg_temp.published_payments p USING (order_id)"
    "  FULL JOIN captures c USING (order_id)), "
    "wrong AS ("
    "  SELECT 'ended' AS name, order_id AS subject, 'a final state or an attention reason' AS "
    "expected,"
    "         state AS found FROM counted"
    "  WHERE ($2 AND state IN ('submitting', 'accepted', 'executing'))"
    "     OR (state = 'needs_attention' AND coalesce(reason, '') = '')"
    "  UNION ALL"
    "  SELECT 'charged', order_id,"
    "         CASE WHEN state = 'completed' THEN format('1 capture of %s', total_minor)"
    "              ELSE '0 captures' END,"
    "         format('%s of %s; order %s', captures, coalesce(minor, 0), state) FROM counted"
    "  WHERE $3 AND state <> 'no order'"
    "    AND NOT EXISTS (SELECT FROM pg_temp.exempt e WHERE e.order_id = counted.order_id)"
    "    AND (captures > 1"
    "     OR (captures = 1 AND (minor, captured_currency) IS DISTINCT FROM (total_minor, currency))"
    "     OR (captures <> (state = 'completed')::int"
    "         AND state NOT IN ('submitting', 'accepted', 'executing', 'needs_attention')))"
    "  UNION ALL"
    "  SELECT 'executed', order_id,"
    "         CASE WHEN state = 'completed' THEN 'books and payment committed'"
    "              ELSE 'books and payment aborted or never prepared' END,"
    "         format('books %s, payment %s; order %s', hold, payment, state) FROM counted"
    "  WHERE state NOT IN ('submitting', 'accepted', 'executing', 'needs_attention')"
    "    AND NOT CASE WHEN state = 'completed' THEN (hold, payment) = ('committed', 'committed')"
    "                 ELSE hold IN ('none', 'voted_no', 'aborted')"
    "                      AND (payment IN ('none', 'voted_no', 'aborted')"
    "                           OR may_be_authorised IS TRUE) END) "
    "SELECT name, subject, expected, found, count(*) OVER () AS wrong FROM wrong "
    "ORDER BY name, subject LIMIT $1"};

// acknowledged is also set for every order that has awaited its payment.
constexpr Statement kAccepted{
    "SELECT 'promised' AS name, promised AS subject, 'an accepted order' AS expected,"
    "       coalesce(state || ' ' || coalesce(reason, ''), 'no order') AS found,"
    "       count(*) OVER () AS wrong "
    "FROM unnest($2::text[]) AS promised "
    "LEFT JOIN pg_temp.published_order_states ON order_id = promised "
    "WHERE state IS NULL OR state IN ('received', 'awaiting_payment')"
    "  OR (state = 'rejected' AND (pay_until IS NOT NULL OR NOT acknowledged)) "
    "ORDER BY promised LIMIT $1"};

constexpr Statement kCounts{
    "SELECT 'orders ' || state AS name, count(*) AS n FROM pg_temp.published_order_states "
    "GROUP BY state "
    "UNION ALL SELECT 'payments ' || state, count(*) FROM pg_temp.published_payments "
    "GROUP BY state "
    "UNION ALL SELECT 'holds ' || state, count(*) FROM pg_temp.published_holds GROUP BY state "
    "UNION ALL SELECT 'provider ' || kind || ' ' || outcome, count(*) "
    "FROM pg_temp.provider_ledger GROUP BY kind, outcome "
    "UNION ALL SELECT 'provider refund ' || outcome, count(*) "
    "FROM pg_temp.provider_refunds GROUP BY outcome "
    "UNION ALL SELECT 'refunds ' ||"
    " CASE WHEN status IN ('failed', 'unknown') AND settled_minor = amount_minor"
    " THEN 'charged_back' ELSE status END, count(*) FROM pg_temp.refund GROUP BY 1 "
    "UNION ALL SELECT 'copies free', coalesce(sum(greatest(free, 0)), 0) "
    "FROM inventory.published_stock"};

constexpr Statement kInFlight{
    "SELECT state, count(*) AS n FROM orders.published_order_states "
    "WHERE state IN ('submitting', 'accepted', 'executing') GROUP BY state "
    "UNION ALL SELECT 'with refunds to synchronise', count(*) FROM orders.refund_sync "
    "WHERE wakeups > 0 OR lease_until > now() HAVING count(*) > 0 "
    // An order whose challenge is open waits for the shopper and is not in flight.
    "UNION ALL SELECT 'being authorised', count(*) FROM orders.orders "
    "WHERE state = 'awaiting_payment' AND (payment_wakeups > 0 OR order_id = ANY ($1::text[])) "
    "HAVING count(*) > 0 "
    "UNION ALL SELECT CASE WHEN o.state = 'awaiting_payment' THEN 'authorised'"
    "                      ELSE 'with an authorisation to release' END, count(*) "
    "FROM payment.published_payments p JOIN orders.published_order_states o USING (order_id) "
    "WHERE unfinished AND p.state IN ('preparing', 'prepared', 'aborting')"
    "  AND (o.state IN ('rejected', 'failed', 'canceled')"
    "    OR (o.state, p.state) = ('awaiting_payment', 'prepared')) GROUP BY 1 ORDER BY 1"};

absl::Status collect_findings(Transaction& transaction, const Statement& query,
                              std::vector<postgres::Param> params, AuditReport& report) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, transaction.query(query, std::move(params)));
  int64_t violations = 0;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    violations = row.int64("wrong");
    report.findings.push_back({row.text("name"), row.text("subject"),
                               std::string(row.raw("expected")), std::string(row.raw("found"))});
  }));
  report.violations += violations;
  return absl::OkStatus();
}

// An order that violates another invariant is not reported twice.
void add_damaged_orders(const std::map<std::string, absl::Status>& damaged, AuditReport& report) {
  for (const auto& [order_id, error] : damaged) {
    if (std::ranges::count(report.findings, order_id, &AuditFinding::subject) > 0) continue;
    ++report.violations;
    report.findings.push_back(
        {"readable", order_id, "rows that can be read", base::str(error.message())});
  }
}

// What the audit reads before it takes its snapshot.
struct ExternalInputs {
  std::string first_order_id;    // empty: all orders
  AuditReport report;            // findings and skipped checks so far
  std::string provider_read_at;  // database time; empty if the provider could not be read
  std::string provider = "sandbox";
  base::WallMs provider_since_ms = 0;
  std::vector<std::string> unlogged_orders;
};

absl::Status create_temporary_relations(Connection& connection, const std::string& first_order_id,
                                        base::Deadline deadline) {
  const std::string bound = "'" + absl::StrReplaceAll(first_order_id, {{"'", "''"}}) + "'";
  std::string sql = absl::StrCat("DISCARD TEMP;", kCreateTemporaryTables);
  for (const auto& [schema, name, condition] : kAuditedRelations) {
    absl::StrAppend(&sql, "; CREATE TEMP VIEW ", name, " AS SELECT * FROM ", schema, ".", name);
    if (!first_order_id.empty())
      absl::StrAppend(&sql, " WHERE ", absl::StrReplaceAll(condition, {{"FIRST", bound}}));
  }
  return connection.run(sql, deadline);
}

absl::Status copy_page(Connection& connection, const std::string& first_order_id,
                       const contracts::payment::ListProviderOperationsReply& page,
                       base::Deadline deadline) {
  std::vector<std::string_view> keys, order_ids, kinds, outcomes, currencies, reasons, intent_ids;
  std::vector<std::string_view> attempt_ids;
  std::vector<int64_t> minors;
  for (const auto& operation : page.operations()) {
    keys.push_back(operation.key());
    order_ids.push_back(operation.order_id());
    kinds.push_back(operation.kind());
    outcomes.push_back(operation.outcome());
    currencies.push_back(operation.amount().currency());
    minors.push_back(operation.amount().minor());
    reasons.push_back(operation.reason());
    intent_ids.push_back(operation.intent_id());
    attempt_ids.push_back(operation.attempt_id());
  }
  return connection
      .query(kCopyPage,
             {keys, order_ids, kinds, outcomes, currencies, minors, reasons, intent_ids,
              attempt_ids, first_order_id},
             deadline)
      .status();
}

absl::Status copy_provider_ledger(Connection& connection, const AuditSources& sources,
                                  base::Deadline deadline, ExternalInputs& inputs) {
  BOOKSTORE_RETURN_IF_ERROR(
      create_temporary_relations(connection, inputs.first_order_id, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto started, connection.query(kDatabaseTime, {}, deadline));
  const auto on_page = [&](const contracts::payment::ListProviderOperationsReply& page) {
    if (!page.provider().empty()) inputs.provider = page.provider();
    inputs.provider_since_ms = std::max(inputs.provider_since_ms, page.since_ms());
    return copy_page(connection, inputs.first_order_id, page, deadline);
  };
  if (!sources.read_provider) {
    BOOKSTORE_RETURN_IF_ERROR(connection.query(kCopySandbox, {}, deadline).status());
  } else if (const absl::Status read = sources.read_provider(on_page); !read.ok()) {
    inputs.report.not_checked.push_back(
        "captures, authorisations, refunds and the payment ledger against the provider: " +
        base::describe(read));
    return connection.run("TRUNCATE pg_temp.provider_ledger, pg_temp.provider_refunds", deadline);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(inputs.provider_read_at, postgres::one<std::string>(started));
  return connection.run("ANALYZE pg_temp.provider_ledger, pg_temp.provider_refunds", deadline);
}

absl::Status compare_with_executor(Connection& connection, const AuditSources& sources,
                                   base::Deadline deadline, ExternalInputs& inputs) {
  if (!sources.read_executor) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto unfinished, postgres::all<std::string>(connection.query(
                                                        kUnfinished, {}, deadline)));
  const ExecutorFindings found = sources.read_executor({unfinished.begin(), unfinished.end()});
  if (!found.closed_reason.empty()) {
    ++inputs.report.violations;
    inputs.report.findings.push_back(
        {"open", "checkout", "open", "closed: " + found.closed_reason});
  }
  if (found.missing_orders.ok()) {
    inputs.unlogged_orders.assign(found.missing_orders->begin(), found.missing_orders->end());
  } else {
    inputs.report.not_checked.push_back("unfinished orders against the executor's log: " +
                                        base::describe(found.missing_orders.status()));
  }
  return absl::OkStatus();
}

absl::StatusOr<AuditReport> audit_snapshot(Connection& connection, base::Deadline deadline,
                                           const std::vector<std::string>& accepted, AuditMode mode,
                                           const ExternalInputs& inputs) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      Transaction transaction,
      Transaction::begin(connection, deadline,
                         {.isolation = postgres::Isolation::kRepeatableRead}));
  AuditReport report = inputs.report;
  const auto collect = [&](const Statement& query, std::vector<postgres::Param> params) {
    return collect_findings(transaction, query, std::move(params), report);
  };
  const int64_t limit = AuditReport::kFindingsMax;
  const int64_t lost_limit = AuditReport::kLostOrdersMax;
  const bool all_orders = inputs.first_order_id.empty();
  const bool has_provider = !inputs.provider_read_at.empty();
  BOOKSTORE_RETURN_IF_ERROR(collect(kLost, {lost_limit}));
  BOOKSTORE_RETURN_IF_ERROR(collect(kUnlogged, {lost_limit, inputs.unlogged_orders}));
  if (all_orders) BOOKSTORE_RETURN_IF_ERROR(collect(kStock, {limit}));
  BOOKSTORE_RETURN_IF_ERROR(collect(kPayments, {limit}));
  if (!all_orders) BOOKSTORE_RETURN_IF_ERROR(transaction.query(kAvoidNestedLoops).status());
  if (has_provider) {
    BOOKSTORE_RETURN_IF_ERROR(
        transaction
            .query(kExempt, {inputs.provider_read_at, inputs.provider, inputs.provider_since_ms})
            .status());
    BOOKSTORE_RETURN_IF_ERROR(collect(kAuditProviderRefunds, {limit, inputs.provider_read_at}));
    BOOKSTORE_RETURN_IF_ERROR(collect(kResolutions, {limit, inputs.provider_read_at}));
    BOOKSTORE_RETURN_IF_ERROR(transaction.query(kExemptResolved).status());
    BOOKSTORE_RETURN_IF_ERROR(collect(kLedger, {limit}));
    BOOKSTORE_RETURN_IF_ERROR(transaction.query(kDropRefundedCaptures).status());
    BOOKSTORE_RETURN_IF_ERROR(collect(kCapturesWithoutOrder, {lost_limit}));
    BOOKSTORE_RETURN_IF_ERROR(collect(kOpenIntents, {limit}));
    report.provider = inputs.provider;
    report.provider_since_ms = inputs.provider_since_ms;
  }
  BOOKSTORE_RETURN_IF_ERROR(collect(kOrders, {limit, mode == AuditMode::kIdle, has_provider}));
  BOOKSTORE_RETURN_IF_ERROR(collect(kAccepted, {limit, accepted}));
  BOOKSTORE_RETURN_IF_ERROR(collect(kAuditFulfilment, {limit, all_orders}));
  BOOKSTORE_ASSIGN_OR_RETURN(report.counts, postgres::by_key<int64_t>(transaction.query(kCounts)));
  return report;
}

absl::StatusOr<AuditReport> audit_invariants(postgres::Pool& pool, base::Deadline deadline,
                                             const std::vector<std::string>& accepted,
                                             AuditMode mode, const AuditSources& sources,
                                             const std::string& first_order_id) {
  BOOKSTORE_ASSIGN_OR_RETURN(const postgres::Lease connection, pool.acquire(deadline));
  ExternalInputs inputs{.first_order_id = first_order_id};
  BOOKSTORE_RETURN_IF_ERROR(compare_with_executor(*connection, sources, deadline, inputs));
  BOOKSTORE_RETURN_IF_ERROR(copy_provider_ledger(*connection, sources, deadline, inputs));
  auto report = audit_snapshot(*connection, deadline, accepted, mode, inputs);
  // The connection returns to the pool. If this fails, the next audit drops the tables.
  connection->run("DISCARD TEMP", deadline).IgnoreError();
  return report;
}

}  // namespace

std::string AuditReport::to_string() const {
  std::string text = absl::StrCat(violations, violations == 1 ? " violation\n" : " violations\n");
  for (const AuditFinding& finding : findings) {
    absl::StrAppend(&text, finding.invariant, " ", finding.subject, ": expected ", finding.expected,
                    ", found ", finding.found, "\n");
  }
  for (const std::string& check : not_checked) absl::StrAppend(&text, "not checked: ", check, "\n");
  for (const auto& [name, n] : counts) absl::StrAppend(&text, n, " ", name, "\n");
  return text;
}

json::Object AuditReport::to_json() const {
  json::Array findings_json;
  for (const AuditFinding& finding : findings) {
    findings_json.push_back(json::Object{{"name", finding.invariant},
                                         {"subject", finding.subject},
                                         {"expected", finding.expected},
                                         {"found", finding.found}});
  }
  return {{"ok", ok()},
          {"violations", violations},
          {"findings", findings_json},
          {"not_checked", json::encode(not_checked)},
          {"provider", provider},
          {"provider_since", provider_since_ms > 0
                                 ? json::Value(base::format_rfc3339(provider_since_ms))
                                 : json::Value()},
          {"counts", json::encode(counts)}};
}

absl::StatusOr<AuditReport> audit(postgres::Pool& pool, base::Deadline deadline,
                                  const std::vector<std::string>& accepted, AuditMode mode,
                                  const AuditSources& sources, const std::string& first_order_id) {
  BOOKSTORE_ASSIGN_OR_RETURN(AuditReport report, audit_invariants(pool, deadline, accepted, mode,
                                                                  sources, first_order_id));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto damaged, find_damaged_orders(pool, first_order_id));
  add_damaged_orders(damaged, report);
  return report;
}

absl::Status wait_until_idle(postgres::Pool& pool, base::Deadline deadline,
                             const std::vector<std::string>& accepted) {
  for (;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto in_flight, pool.query(kInFlight, {accepted}, deadline));
    if (in_flight.empty()) return absl::OkStatus();
    if (deadline.remaining_ms(pool.clock()) <= kPollIntervalMs) {
      std::string remaining;
      BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(in_flight, [&](const postgres::Row& row) {
        absl::StrAppend(&remaining, remaining.empty() ? "" : ", ", row.int64("n"), " ",
                        row.text("state"));
      }));
      return absl::DeadlineExceededError("orders are still in flight: " + remaining);
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(kPollIntervalMs));
  }
}

}  // namespace bookstore::cli
