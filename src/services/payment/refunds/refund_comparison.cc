#include "payment/refunds/refund_comparison.h"

#include "payment/resolution/correction.h"

namespace bookstore::payment {
namespace {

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

}  // namespace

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

absl::Status sync_unknown_attempts(postgres::Pool& pool, base::Deadline deadline) {
  return pool.query(kSyncUnknownAttempts, {}, deadline).status();
}

}  // namespace bookstore::payment
