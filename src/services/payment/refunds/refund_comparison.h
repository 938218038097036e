#pragma once

#include <span>

#include "absl/status/status.h"
#include "payment/refunds/refund_ledger.h"
#include "postgres/pool.h"

// The part of the daily comparison (intents/daily_comparison.h) that makes up for lost webhooks.
// Each function calls orders.request_refund_sync for some orders, so that the orchestrator repeats
// SyncRefunds. They block on the database and return its errors.
namespace bookstore::payment {

// For the orders with a refund among `operations` that the database lacks or has in another status.
absl::Status sync_differing_refunds(postgres::Pool& pool,
                                    std::span<const ProviderOperation> operations,
                                    base::Deadline deadline);

// The same for disputes.
absl::Status sync_differing_disputes(postgres::Pool& pool, const DisputePage& page,
                                     base::Deadline deadline);

// For the orders of the 1,000 newest `unknown` attempts (docs/protocol.md B2).
absl::Status sync_unknown_attempts(postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::payment
