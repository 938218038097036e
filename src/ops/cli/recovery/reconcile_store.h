#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/random.h"
#include "cli/audit/provider_ledger.h"
#include "cli/recovery/reconcile_plan.h"
#include "cluster_record/cluster_store.h"
#include "postgres/pool.h"

// The SQL of `reconcile`. All functions block until their deadline and return the database's error.
namespace bookstore::cli::reconcile {

// The approved operations in payment.ledger that have not been found at the provider.
struct UnmatchedApprovals {
  int64_t count = 0;
  std::string until;  // time of the newest one, so that later approvals cannot hide a missing one
  bool unlisted_subtracted = false;
};

// Counts all approved operations. Call it before reading the provider.
absl::StatusOr<UnmatchedApprovals> count_approvals(postgres::Pool& pool, base::Deadline deadline);

// Subtracts the operations of `page` from `unmatched`. The first call also subtracts those that no
// page has, because they are too old or belong to another provider.
absl::Status match_approvals(postgres::Pool& pool, const ProviderPage& page,
                             UnmatchedApprovals& unmatched, base::Deadline deadline);

// Adds the operations of `page` to `records`, except those that payment.ledger already has for a
// finished order. Memory therefore grows with the damage and not with the shop's history. Refunds
// only add to Records::differing_refunds.
absl::Status add_provider_page(postgres::Pool& pool, const ProviderPage& page, Records& records,
                               base::Deadline deadline);

// Adds the database's records, from one snapshot, of the orders in `records` and of every order
// that is unfinished, charged and lost, or at odds with a participant. Call it after reading the
// provider and the logs: rows are written first, so only a rollback can then explain a missing one.
absl::Status add_database_records(postgres::Pool& pool, Records& records, base::Deadline deadline);

// Writes `plan` and begins a new cluster in one transaction, and returns the cluster's id. The plan
// must have been made after fence_cluster() and must have no voids. Returns Aborted if an order has
// changed since, and FailedPrecondition if the cluster is not fenced.
absl::StatusOr<cluster_record::ClusterId> apply_plan(postgres::Pool& pool, const Plan& plan,
                                                     const cluster_record::NewCluster& known,
                                                     base::Random& random, base::Deadline deadline);

// Makes the refund worker read the provider for plan.differing_refunds, so that refunds which the
// database lacks become unmatched refunds (docs/protocol.md B4). Call it after apply_plan(), which
// may resume these orders. Idempotent.
absl::Status request_refund_syncs(postgres::Pool& pool, const Plan& plan, base::Deadline deadline);

// Excludes other reconciliations until `connection` is closed.
// Returns FailedPrecondition if another one is running.
absl::Status lock_reconciliation(postgres::Connection& connection, base::Deadline deadline);

struct UnresolvedOrder {
  std::string order_id;
  LostOrder lost;
};

// Returns the lost orders that no operator has resolved, sorted by id.
absl::StatusOr<std::vector<UnresolvedOrder>> unresolved_lost_orders(postgres::Pool& pool,
                                                                    base::Deadline deadline);

// Marks a lost order as handled. Its Idempotency-Key stays protected. Returns NotFound if there is
// no such lost order, and FailedPrecondition if it is already resolved.
absl::Status resolve_lost_order(postgres::Pool& pool, const std::string& order_id,
                                const std::string& note, base::Deadline deadline);

// Returns what the operator should do about a lost order.
std::string remedy_for(const LostOrder& lost);

}  // namespace bookstore::cli::reconcile
