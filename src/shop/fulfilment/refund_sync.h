#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "fulfilment/record.h"
#include "fulfilment/store.h"

// The database side of the refund worker (ADR 92): the queue orders.refund_sync and the storing of
// the payment service's replies. All functions block and are thread-safe.
namespace bookstore::fulfilment {

// The channel that is notified when a sync is requested.
inline constexpr char kRefundSyncChannel[] = "refund_sync";

// Requests a sync of the order that was paid with this PaymentIntent, if there is one.
absl::Status request_sync_of_payment(postgres::Pool& pool, const std::string& intent_id,
                                     base::Deadline deadline);

struct SyncLease {
  ids::OrderId order_id;
  int64_t tries = 0;  // Syncs since the last request for one.
  std::string until;  // The database's text for the end of the lease, which identifies it.
};

// Leases up to `orders_max` due orders, the longest due first. An order whose lease is not released
// is due again after `lease_ms`.
absl::StatusOr<std::vector<SyncLease>> lease_due_syncs(postgres::Pool& pool, size_t orders_max,
                                                       base::DurationMs lease_ms,
                                                       base::Deadline deadline);
// Makes the order due after `delay_ms`, or removes it from the queue if that is unset. It is due at
// once if a sync was requested during the lease. Does nothing if the order has a newer lease.
absl::Status release_sync(postgres::Pool& pool, const SyncLease& lease,
                          std::optional<base::DurationMs> delay_ms, base::Deadline deadline);

// Stores what `state` changes in one transaction and returns the new record. `record` is the one
// from which the request was built. If the order has changed since, the reply may be stale, so
// nothing is stored and the result is Aborted.
absl::StatusOr<Record> apply_provider_state(postgres::Pool& pool, const Record& record,
                                            const ProviderState& state, base::Deadline deadline);
// Clears Dispute::label_pending of those disputes that still have the status in `record`.
absl::Status mark_disputes_labelled(postgres::Pool& pool, const Record& record,
                                    base::Deadline deadline);

// Counts over all orders.
struct RefundSummary {
  int64_t failed = 0;
  int64_t unknown = 0;
  int64_t overdue = 0;  // Pending for over 3 days, or requested for over an hour.
  int64_t unmatched = 0;
  int64_t open_disputes = 0;
  std::optional<base::DurationMs> next_sync_ms;  // Time until a sync is due. May be negative.
};
absl::StatusOr<RefundSummary> read_refund_summary(postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::fulfilment
