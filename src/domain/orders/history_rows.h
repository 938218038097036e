#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/ids.h"
#include "causality/timeline.h"
#include "postgres/pool.h"

// The rows of orders.event: what one writer stores of one attempt of one order.
namespace bookstore::orders {

struct HistoryRow {
  std::string order_id;
  int32_t attempt = 0;  // 0: of its execution
  std::string host;
  std::string events;  // chunks of causality/history.h; of this host alone
};

// Appends them in the caller's batch: a row for each order and attempt among them. Repeats are
// harmless: readers count an event once.
void add_histories(postgres::Batch& batch, std::vector<HistoryRow> histories);

// In a transaction of its own that does not wait for the disk.
absl::Status append_histories(postgres::Pool& pool, std::vector<HistoryRow> histories,
                              base::Deadline deadline);

// What is stored of one order: the execution that its outcome came from (checked_attempt, and the
// attempts that continued it).
struct StoredTimeline {
  int32_t checked_attempt = 0;  // 0: there is no outcome yet
  bool cleaned_up = false;      // the checkers' events are here
  causality::Timeline timeline;
};
// NotFound: no such order. DataLoss: a row is damaged.
absl::StatusOr<StoredTimeline> read_timeline(postgres::Pool& pool, const base::OrderId& order_id,
                                             base::Deadline deadline);

// Attempts before the one that the outcome came from: their checks came to nothing, so each is an
// execution of its own.
struct AbandonedAttempt {
  int32_t attempt = 0;
  causality::Timeline timeline;
};
// By attempt; none for an order that nobody knows. DataLoss: a row is damaged.
absl::StatusOr<std::vector<AbandonedAttempt>> read_abandoned_attempts(postgres::Pool& pool,
                                                                      const base::OrderId& order_id,
                                                                      base::Deadline deadline);

}  // namespace bookstore::orders
