#include "fulfilment/refund_sync.h"

#include <algorithm>

#include "base/status.h"
#include "crash/crash_point.h"
#include "fulfilment/record.h"
#include "fulfilment/rows.h"
#include "postgres/decode.h"

namespace bookstore::fulfilment {

BOOST_DESCRIBE_STRUCT(SyncLease, (), (order_id, tries, until))
BOOST_DESCRIBE_STRUCT(RefundSummary, (),
                      (failed, unknown, overdue, unmatched, open_disputes, next_sync_ms))

namespace {

using postgres::Statement;

constexpr Statement kRequestSyncOfPayment{
    "SELECT orders.request_refund_sync(order_id) FROM payment.published_payments "
    "WHERE intent_id = $1"};

constexpr Statement kLeaseSyncs{
    "UPDATE orders.refund_sync SET wakeups = 0, "
    "due_at = now() + $2::bigint * interval '1 millisecond', "
    "lease_until = now() + $2::bigint * interval '1 millisecond' "
    "WHERE order_id = ANY(ARRAY(SELECT order_id FROM orders.refund_sync WHERE due_at <= now() "
    " ORDER BY due_at LIMIT $1 FOR UPDATE SKIP LOCKED)) "
    "RETURNING order_id, tries, lease_until AS until"};

constexpr Statement kEndSync{
    "DELETE FROM orders.refund_sync "
    "WHERE order_id = $1 AND lease_until = $2::timestamptz AND wakeups = 0"};
constexpr Statement kRescheduleSync{
    "UPDATE orders.refund_sync SET lease_until = '-infinity', tries = tries + (wakeups = 0)::int, "
    "due_at = now() + (wakeups = 0)::int * $3::bigint * interval '1 millisecond' "
    "WHERE order_id = $1 AND lease_until = $2::timestamptz"};

constexpr Statement kReplaceUnmatched{
    "WITH gone AS (DELETE FROM orders.unmatched_refund "
    " WHERE order_id = $1 AND provider_refund_id <> ALL($2::text[])) "
    "INSERT INTO orders.unmatched_refund (order_id, provider_refund_id, amount_minor) "
    "SELECT $1, * FROM unnest($2::text[], $3::bigint[]) ON CONFLICT DO NOTHING"};
constexpr Statement kStoreDispute{
    "INSERT INTO orders.dispute AS d (order_id, dispute_id, status, reason, amount_minor) "
    "VALUES ($1, $2, $3, $4, $5) ON CONFLICT (order_id, dispute_id) DO UPDATE "
    "SET status = excluded.status, reason = excluded.reason, amount_minor = excluded.amount_minor, "
    "label_pending = d.label_pending OR excluded.status = 'won' OR excluded.reason <> d.reason"};
// No refund was decided in view of a new loss, so the loss settles any that is or becomes unpaid.
// It settles none that was paid outside before it.
constexpr Statement kPrepareRefundsForLoss{R"(
  UPDATE orders.refund SET net_of_disputes = (status = 'paid_outside' AND settled_minor = 0)
  WHERE order_id = $1)"};
constexpr Statement kMarkLabelled{
    "UPDATE orders.dispute SET label_pending = false "
    "WHERE order_id = $1 AND dispute_id = $2 AND status = $3"};

constexpr Statement kRefundSummary{
    "SELECT count(*) FILTER (WHERE status = 'failed') AS failed, "
    "count(*) FILTER (WHERE status = 'unknown') AS unknown, "
    "count(*) FILTER (WHERE status = 'pending' AND status_changed_at < now() - interval '3 days' "
    " OR status = 'requested' AND status_changed_at < now() - interval '1 hour') AS overdue, "
    "(SELECT count(*) FROM orders.unmatched_refund "
    " WHERE NOT orders.is_hidden(order_id)) AS unmatched, "
    "(SELECT count(*) FROM orders.dispute WHERE status IN ('open', 'inquiry') "
    " AND NOT orders.is_hidden(order_id)) AS open_disputes, "
    "(SELECT ceil(extract(epoch FROM min(due_at) - now()) * 1000)::bigint FROM orders.refund_sync) "
    " AS next_sync_ms "
    "FROM orders.refund WHERE status NOT IN ('succeeded', 'paid_outside') "
    "AND NOT orders.is_hidden(order_id) AND NOT orders.is_charged_back(refund)"};

void store_unmatched(Change& change, const std::vector<UnmatchedRefund>& refunds) {
  std::vector<std::string> ids;
  std::vector<int64_t> amounts;
  for (const UnmatchedRefund& unmatched : refunds) {
    ids.push_back(unmatched.provider_refund_id);
    amounts.push_back(unmatched.amount_minor);
    if (std::ranges::count(change.order.unmatched_refunds, unmatched) == 0)
      change.record("refund.unmatched", {{"provider_refund_id", unmatched.provider_refund_id}});
  }
  change.writes.add(kReplaceUnmatched, {change.order.order.id.value, ids, amounts});
}

void store_dispute(Change& change, const Dispute& dispute, const base::Clock& clock) {
  const Record before = change.order;
  const std::string& order_id = before.order.id.value;
  const json::Object data{{"dispute_id", dispute.id}, {"status", to_text(dispute.status)}};
  const auto known = std::ranges::find(before.disputes, dispute.id, &Dispute::id);
  const bool is_new = known == before.disputes.end();
  if (is_new) change.record("dispute.opened", data);
  if (is_decided(dispute.status) && (is_new || known->status != dispute.status)) {
    change.record("dispute.closed", data);
    if (dispute.status == DisputeStatus::kLost)
      change.writes.add(kPrepareRefundsForLoss, {order_id});
  }
  change.writes.add(kStoreDispute, {order_id, dispute.id, to_text(dispute.status), dispute.reason,
                                    dispute.amount_minor});
  if (is_new) return;
  change.order.disputes[static_cast<size_t>(known - before.disputes.begin())] = dispute;
  for (RefundPlan& plan : plan_dispute_reversal(before, change.order))
    store_changed_refund(change, std::move(plan), clock);
}

}  // namespace

absl::Status request_sync_of_payment(postgres::Pool& pool, const std::string& intent_id,
                                     base::Deadline deadline) {
  return pool.query(kRequestSyncOfPayment, {intent_id}, deadline).status();
}

// Leases and releases commit without waiting for the disk. If a crash loses one, a sync is
// repeated.
absl::StatusOr<std::vector<SyncLease>> lease_due_syncs(postgres::Pool& pool, size_t orders_max,
                                                       base::DurationMs lease_ms,
                                                       base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  postgres::Batch batch(*connection);
  batch.add(postgres::kRelaxed, {});
  batch.add(kLeaseSyncs, {orders_max, lease_ms});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  std::vector<SyncLease> leases = postgres::undamaged<SyncLease>(results.back());
  if (!leases.empty()) BOOKSTORE_CRASH_AFTER(kRefundLease);
  return leases;
}

absl::Status release_sync(postgres::Pool& pool, const SyncLease& lease,
                          std::optional<base::DurationMs> delay_ms, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  postgres::Batch batch(*connection);
  batch.add(postgres::kRelaxed, {});
  if (!delay_ms) batch.add(kEndSync, {lease.order_id.value, lease.until});
  batch.add(kRescheduleSync, {lease.order_id.value, lease.until, delay_ms.value_or(0)});
  BOOKSTORE_CRASH_BEFORE(kRefundLease);
  return batch.run(deadline).status();
}

absl::StatusOr<Record> apply_provider_state(postgres::Pool& pool, const Record& record,
                                            const ProviderState& state, base::Deadline deadline) {
  const ProviderChanges changes = compare_with_provider(record, state);
  if (changes.empty()) return record;
  const auto store = [&](Change& change) -> std::optional<Rejection> {
    for (const Refund& changed : changes.refunds) {
      if (changed.status == RefundStatus::kFailed && changed.overpaid_minor > 0) {
        const RefundPlan plan = plan_failure_of_overpayment(changed);
        store_changed_refund(change, plan, pool.clock());
        if (plan.refund.status == RefundStatus::kFailed)
          change.record_refund("failed", plan.refund);
        continue;
      }
      change.update_refund(changed);
      if (changed.status != RefundStatus::kPending)
        change.record_refund(to_text(changed.status), changed);
    }
    if (changes.unmatched) store_unmatched(change, *changes.unmatched);
    for (const Dispute& dispute : changes.disputes) store_dispute(change, dispute, pool.clock());
    return std::nullopt;
  };
  const Command command{crash::DurableWrite::kRefundStatus, record.order.id, record.order.revision};
  BOOKSTORE_ASSIGN_OR_RETURN(Outcome outcome, run_command(pool, command, deadline, store));
  if (outcome.rejection) return absl::AbortedError("the order changed during the sync");
  return std::move(outcome.record);
}

absl::Status mark_disputes_labelled(postgres::Pool& pool, const Record& record,
                                    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, pool.acquire(deadline));
  postgres::Batch batch(*connection);
  for (const Dispute& dispute : record.disputes)
    batch.add(kMarkLabelled, {record.order.id.value, dispute.id, to_text(dispute.status)});
  return batch.run(deadline).status();
}

absl::StatusOr<RefundSummary> read_refund_summary(postgres::Pool& pool, base::Deadline deadline) {
  return postgres::one<RefundSummary>(pool.query(kRefundSummary, {}, deadline));
}

}  // namespace bookstore::fulfilment
