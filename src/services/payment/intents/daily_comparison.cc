#include "payment/intents/daily_comparison.h"

#include <span>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "payment/refunds/refund_ledger.h"
#include "payment/resolution/correction.h"
#include "postgres/decode.h"
#include "postgres/pool.h"
#include "telemetry/log.h"

namespace bookstore::payment {
namespace {

// The part of the daily comparison that makes up for lost webhooks.
// Each function calls orders.request_refund_sync for some orders, so that the orchestrator repeats
// SyncRefunds. They block on the database and return its errors.

// The orders are sorted, so that two replicas lock their rows of orders.refund_sync in one order.
constexpr postgres::Statement kSyncDifferingRefunds{
    "SELECT orders.request_refund_sync(order_id) FROM (SELECT DISTINCT order_id "
    "FROM unnest($1::text[], $2::text[], $3::text[]) AS listed (order_id, id, outcome) "
    "WHERE NOT coalesce("
    "  (SELECT bool_and(a.status = CASE outcome WHEN 'open' THEN 'pending'"
    "     WHEN 'approved' THEN 'succeeded' ELSE 'failed' END) FROM payment.refund_attempt a"
    "   WHERE a.order_id = listed.order_id COLLATE \"C\" AND a.provider_refund_id = id"
    "     AND NOT a.replaced),"
    "  (outcome <> 'declined') = EXISTS (SELECT FROM orders.published_unmatched_refunds u"
    "   WHERE u.order_id = listed.order_id AND u.provider_refund_id = id)) "
    "ORDER BY order_id) differing"};
constexpr postgres::Statement kSyncDifferingDisputes{
    "SELECT orders.request_refund_sync(order_id) FROM (SELECT DISTINCT order_id "
    "FROM unnest($1::text[], $2::text[], $3::text[]) AS listed (order_id, id, status) "
    "WHERE NOT EXISTS (SELECT FROM orders.published_disputes d"
    "  WHERE (d.order_id, d.dispute_id, d.status) = (listed.order_id, id, listed.status)) "
    "ORDER BY order_id) differing"};
constexpr postgres::Statement kSyncUnknownAttempts{
    "SELECT orders.request_refund_sync(order_id COLLATE \"default\") FROM (SELECT order_id "
    "FROM payment.refund_attempt WHERE status = 'unknown' AND NOT replaced "
    "ORDER BY order_id DESC LIMIT 1000) attempts"};

// For the orders with a refund among `operations` that the database lacks or has in another status.
absl::Status sync_differing_refunds(postgres::Pool& pool,
                                    std::span<const ProviderOperation> operations,
                                    base::Deadline deadline) {
  std::vector<std::string> order_ids, refund_ids, outcomes;
  for (const ProviderOperation& operation : operations) {
    if (operation.kind != kRefundKind || is_correction(operation.attempt_id)) continue;
    order_ids.push_back(operation.key.substr(0, operation.key.find(':')));
    refund_ids.push_back(operation.key.substr(operation.key.rfind(':') + 1));
    outcomes.push_back(operation.outcome);
  }
  if (order_ids.empty()) return absl::OkStatus();
  return pool.query(kSyncDifferingRefunds, {order_ids, refund_ids, outcomes}, deadline).status();
}

// The same for disputes.
absl::Status sync_differing_disputes(postgres::Pool& pool, const DisputePage& page,
                                     base::Deadline deadline) {
  std::vector<std::string_view> order_ids, dispute_ids, statuses;
  for (const auto& [order_id, dispute] : page.disputes) {
    order_ids.push_back(order_id);
    dispute_ids.push_back(dispute.id);
    statuses.push_back(name_of(dispute.status));
  }
  return pool.query(kSyncDifferingDisputes, {order_ids, dispute_ids, statuses}, deadline).status();
}

// For the orders of the 1,000 newest `unknown` attempts (docs/protocol.md B2).
absl::Status sync_unknown_attempts(postgres::Pool& pool, base::Deadline deadline) {
  return pool.query(kSyncUnknownAttempts, {}, deadline).status();
}

constexpr base::DurationMs kComparisonIntervalMs = 24 * 3'600'000;
constexpr base::DurationMs kComparisonRetryMs = 3'600'000;  // Also while differences exist.
constexpr base::DurationMs kComparisonPageTimeoutMs = 10'000;
constexpr size_t kComparisonPageOperations = 200;

// Each page is read before the rows, so a row that changed in the last minute may be ahead of it.
// The operations of one intent are on one page.
constexpr postgres::Statement kContradictedOperations{
    "WITH listed AS (SELECT * FROM unnest($1::text[], $2::text[], $3::text[], $4::text[],"
    "  $5::text[], $6::bigint[]) AS t(order_id, intent_id, kind, outcome, reason, amount_minor)) "
    "SELECT count(*) AS n FROM listed l LEFT JOIN payment.participant p"
    "  ON p.order_id = l.order_id AND p.order_id = ANY ($1::text[]) "
    "WHERE l.intent_id <> '' AND (p.changed_at > now() - interval '1 minute') IS NOT TRUE AND CASE"
    "  WHEN kind = 'capture' THEN l.reason <> 'refunded' AND (p.state IN ('committing', "
    "'committed')"
    "    AND (p.intent_id, p.amount_minor) = (l.intent_id, l.amount_minor)) IS NOT TRUE"
    // A resolved capture may remain, unless a corrective refund should have returned all of it.
    "    AND NOT EXISTS (SELECT FROM payment.resolution r WHERE r.order_id = l.order_id"
    "      AND r.captured_minor = l.amount_minor AND (p.state = 'committed' OR refunded_minor = 0))"
    "  WHEN l.intent_id IN (SELECT intent_id FROM listed WHERE kind = 'capture') THEN false"
    "  WHEN outcome = 'closed' THEN (p.state, p.intent_id) = ('committed', l.intent_id)"
    "  ELSE p.state IN ('committed', 'aborted') OR p.intent_id IS DISTINCT FROM l.intent_id END"};

}  // namespace

DailyComparison::DailyComparison(postgres::Pool& pool, ProviderLedger& provider,
                                 DisputeLedger& disputes, base::DurationMs initial_delay_ms)
    : pool_(pool), provider_(provider), disputes_(disputes) {
  task_.start({.thread_name = "comparison", .initial_delay_ms = initial_delay_ms},
              [this](std::stop_token stop) {
                const auto found = compare(std::move(stop));
                return found.ok() && *found == 0 ? kComparisonIntervalMs : kComparisonRetryMs;
              });
}

absl::Status DailyComparison::compare_disputes(const std::stop_token& stop) {
  DisputePage page;
  do {
    if (stop.stop_requested()) return absl::CancelledError("the service is stopping");
    const auto deadline = base::Deadline::after(pool_.clock(), kComparisonPageTimeoutMs);
    BOOKSTORE_ASSIGN_OR_RETURN(page,
                               disputes_.list_recent_disputes(page.next_page_token, deadline));
    BOOKSTORE_RETURN_IF_ERROR(sync_differing_disputes(pool_, page, deadline));
  } while (!page.next_page_token.empty());
  return absl::OkStatus();
}

absl::StatusOr<int64_t> DailyComparison::count_differences(const std::stop_token& stop) {
  int64_t differences = 0;
  std::string page_token;
  do {
    if (stop.stop_requested()) return absl::CancelledError("the service is stopping");
    const auto deadline = base::Deadline::after(pool_.clock(), kComparisonPageTimeoutMs);
    BOOKSTORE_ASSIGN_OR_RETURN(
        const ProviderOperationPage page,
        provider_.list_operations(page_token, kComparisonPageOperations, deadline));
    BOOKSTORE_RETURN_IF_ERROR(sync_differing_refunds(pool_, page.operations, deadline));
    std::vector<std::string> order_ids;
    std::vector<std::string_view> intent_ids, kinds, outcomes, reasons;
    std::vector<int64_t> amounts;
    for (const ProviderOperation& operation : page.operations) {
      if (operation.kind == kRefundKind) continue;
      order_ids.push_back(operation.key.substr(0, operation.key.find(':')));
      intent_ids.push_back(operation.intent_id);
      kinds.push_back(operation.kind);
      outcomes.push_back(operation.outcome);
      reasons.push_back(operation.reason);
      amounts.push_back(operation.amount.minor);
    }
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool_.query(kContradictedOperations,
                    {order_ids, intent_ids, kinds, outcomes, reasons, amounts}, deadline));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto contradicted, postgres::one<int64_t>(rows));
    differences += contradicted;
    page_token = page.next_page_token;
  } while (!page_token.empty());
  return differences;
}

absl::StatusOr<int64_t> DailyComparison::compare(std::stop_token stop) {
  absl::StatusOr<int64_t> found = count_differences(stop);
  if (found.ok() && *found > 0) {
    telemetry::log(telemetry::Level::kError, "provider_differs",
                   {{"operations", std::to_string(*found)}});
  }
  absl::Status status = found.status();
  status.Update(compare_disputes(stop));
  status.Update(
      sync_unknown_attempts(pool_, base::Deadline::after(pool_.clock(), kComparisonPageTimeoutMs)));
  const std::lock_guard lock(mutex_);
  last_error_ = status;
  if (found.ok()) differences_ = *found;
  if (!status.ok()) return status;
  return found;
}

int64_t DailyComparison::differences() const {
  const std::lock_guard lock(mutex_);
  return differences_;
}

base::HealthIssue DailyComparison::issue() const {
  const std::lock_guard lock(mutex_);
  if (differences_ > 0) {
    return {"provider_differs", absl::StrCat("payments that differ at the provider: ", differences_,
                                             "; run 'bookstore audit'")};
  }
  if (last_error_.ok()) return {};
  return {"the daily comparison with the provider failed: " + base::describe(last_error_)};
}

}  // namespace bookstore::payment
