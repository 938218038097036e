#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "ids/ids.h"
#include "orders/history.h"
#include "postgres/pool.h"

// Access to orders.cleanup_pending, the queue of orders whose in-memory state must still be removed
// from the checkers (the verification, fraud and suggestions services). CleanupWorker
// (checkout/cleanup/worker.h) first seals an order at each checker, which ends its calls and
// returns its vector clock, stores the merged "final" clock, and then clears the order there. All
// functions block on the database. A write with an unknown result is safe to repeat.
namespace bookstore::orders {

// An order that is reserved for the caller's cleanup until its lease expires.
struct CleanupClaim {
  ids::OrderId order_id;
  // The checkout attempt whose state the checkers hold.
  int32_t checked_attempt = 0;
  int32_t tries = 0;  // Incremented by each claim. Writes with an older value are ignored.
  // Checker instances that received the order, as "service=HOST:PORT". Empty: unknown, so all.
  std::vector<std::string> instances;
  // The encoded vector clock of the checkout's outcome.
  std::string clock;
  std::string final_clock;  // Empty until every checker has sealed the order.
};

// Leases up to `limit` due orders for `lease_ms`, longest waiting first.
absl::StatusOr<std::vector<CleanupClaim>> claim_cleanup(postgres::Pool& pool, size_t limit,
                                                        base::DurationMs lease_ms,
                                                        base::Deadline deadline);

// The progress to store for one claim.
struct CleanupStep {
  ids::OrderId order_id;
  // From the CleanupClaim.
  int32_t tries = 0;
  std::string final_clock;           // Empty: not final yet, or invalidated by a conflict.
  base::DurationMs retry_in_ms = 0;  // Delay until the next claim. 0: keep the current lease.
};
// Stores the final clocks and leases of the claims that the caller still holds, together with
// `histories`, in one durable transaction. Returns the order ids of those claims.
absl::StatusOr<std::vector<std::string>> write_cleanup(postgres::Pool& pool,
                                                       std::span<const CleanupStep> steps,
                                                       const std::vector<HistoryRow>& histories,
                                                       base::Deadline deadline);

// Removes orders from the queue after every checker has cleared them.
absl::Status finish_cleanup(postgres::Pool& pool, const std::vector<std::string>& order_ids,
                            base::Deadline deadline);

}  // namespace bookstore::orders
