#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/recovery/reconcile_plan.h"
#include "postgres/pool.h"

namespace bookstore::cli::reconcile {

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
