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

// The most orders of one call, so that a transaction stays short.
using participant::kBatchOrdersMax;

// The participant on PostgreSQL: one transaction a call, answered by answer_call() over locked
// rows. Locks are taken in one order everywhere (fence, orders by id, stock by book id), so calls
// may wait for one another but never in a circle. Any thread.
class Store {
 public:
  // `host` is our name in the clocks. `pool` outlives the store.
  Store(postgres::Pool& pool, std::string host);

  // The answers in the order of the calls; the same order id twice or a malformed line is
  // INVALID_ARGUMENT for the whole call. An error status means that nobody knows whether it
  // happened: ask again, every call is idempotent. A call without orders changes nothing, not even
  // the fence.
  absl::StatusOr<std::vector<OrderAnswer>> call(Ask ask, uint64_t fence,
                                                const std::vector<OrderCall>& orders,
                                                base::Deadline deadline);

 private:
  postgres::Pool& pool_;
  const std::string host_;
};

}  // namespace bookstore::inventory
