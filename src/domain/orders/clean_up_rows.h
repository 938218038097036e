#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/ids.h"
#include "orders/history_rows.h"
#include "postgres/pool.h"

// The rows of orders.cleanup_pending: what is left to clean up at the checkers, and who does it.
// All block in the database. A write whose outcome is unknown may be repeated.
namespace bookstore::orders {

// An order that is ours to clean up until its lease is over.
struct CleanUpClaim {
  base::OrderId order_id;
  int32_t checked_attempt = 0;
  int32_t tries = 0;  // of this claim: a later one has a higher number
  std::vector<std::string> instances;
  std::string clock;
  std::string final_clock;  // empty: not every checker has sealed it
};

// At most `limit`, those that wait longest first.
absl::StatusOr<std::vector<CleanUpClaim>> claim_clean_up(postgres::Pool& pool, size_t limit,
                                                         base::DurationMs lease_ms,
                                                         base::Deadline deadline);

// What came of a claim.
struct CleanUpStep {
  base::OrderId order_id;
  int32_t tries = 0;
  std::string final_clock;           // empty: none yet, or a conflict undid it
  base::DurationMs again_in_ms = 0;  // 0: the claim goes on (it has just become final)
};
// Writes the final clocks and leases of claims that are still ours, and the events, in one durable
// transaction. The ids of those that were.
absl::StatusOr<std::vector<std::string>> write_clean_up(postgres::Pool& pool,
                                                        std::span<const CleanUpStep> steps,
                                                        std::vector<HistoryRow> histories,
                                                        base::Deadline deadline);

// Every checker has forgotten them.
absl::Status finish_clean_up(postgres::Pool& pool, const std::vector<std::string>& order_ids,
                             base::Deadline deadline);

}  // namespace bookstore::orders
