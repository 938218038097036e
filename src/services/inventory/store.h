#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "inventory/calls.h"
#include "postgres/pool.h"

namespace bookstore::inventory {

// The batch size is limited to keep transactions short.
using participant::kBatchOrdersMax;

// Store is the inventory participant on PostgreSQL, behind the Inventory gRPC service. Each call is
// one transaction that locks its rows, runs execute_call() and writes the changes. All calls lock
// in the same order (fencing token, orders by id, stock by book id), so they cannot deadlock.
// Thread-safe.
class Store {
 public:
  // `host` is this service's name in vector clocks. `pool` must outlive the store.
  Store(postgres::Pool& pool, std::string host);

  // Executes `phase` for `orders` under the fencing token `fence`, and returns one result per
  // order, in the same order. Blocks on the database. An empty batch changes nothing, not even the
  // highest fencing token.
  //
  // Returns INVALID_ARGUMENT for the whole call if any part is malformed or an order id is
  // repeated. After any other error the outcome is unknown; calls are idempotent, so the caller
  // retries.
  absl::StatusOr<std::vector<OrderResult>> call(Phase phase, uint64_t fence,
                                                const std::vector<OrderCall>& orders,
                                                base::Deadline deadline);

 private:
  postgres::Pool& pool_;
  const std::string host_;
};

}  // namespace bookstore::inventory
