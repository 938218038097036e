#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "inventory/calls.h"
#include "postgres/pool.h"

namespace bookstore::inventory {

// Maximum orders per call (32), which keeps transactions short.
using participant::kBatchOrdersMax;

// Store keeps the stock and the orders' reservations in PostgreSQL, behind the Inventory gRPC
// service. It is a participant in each order's two-phase commit: Prepare holds the books and votes,
// Commit sells them and Abort releases them.
//
// Each call is one transaction that locks its rows, runs execute_call() (calls.h) and writes the
// changes. All calls lock in the same order (fencing token, orders by id, stock by book id), so
// they cannot deadlock. Thread-safe.
class Store {
 public:
  // `host` is this service's name in vector clocks. `pool` must outlive the store.
  Store(postgres::Pool& pool, std::string host);

  // Executes `phase` for `orders` and returns one result per order, in the same order. `fence` is
  // the calling leader's Raft term; if a higher one has been received, or if the database belongs
  // to another cluster than `cluster_id`, every result is kStaleFence. Blocks on the database. An
  // empty batch changes nothing, not even the highest fencing token.
  //
  // Returns INVALID_ARGUMENT for the whole call if it is too large, an id is malformed, an order id
  // is repeated, or a Prepare does not have 1 to 100 lines of 1 to 1,000,000 copies. After any
  // other error the outcome is unknown; calls are idempotent, so the caller retries.
  absl::StatusOr<std::vector<OrderResult>> call(Phase phase, uint64_t fence,
                                                const std::vector<OrderCall>& orders,
                                                base::Deadline deadline,
                                                std::string_view cluster_id = "");

 private:
  postgres::Pool& pool_;
  const std::string host_;
};

}  // namespace bookstore::inventory
