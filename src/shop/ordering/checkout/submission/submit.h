#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "causality/recorder.h"
#include "checkout/context.h"
#include "executor_client/client.h"
#include "orders/store.h"

// Hands validated orders (state `submitting`) to the executor, the Raft cluster that executes them,
// with its Submit RPC. Used by checkouts, reviews and LeaseRecovery. Only the holder of an order's
// lease (the time-limited right to process it) may submit it, and each takeover of the lease
// increments `attempt`. The submit functions block.
namespace bookstore::checkout {

struct Submitted {
  executor_client::SubmitResult result;
  std::string clock;  // The order's encoded vector clock after this attempt.

  // Returns true if the executor has the order.
  bool accepted() const;
};
// Sends the order's stored Submit. Does not update its row.
Submitted submit(Context& context, const orders::TakenOverOrder& order, base::Deadline deadline);

// Counts and logs the takeover of an order with an expired lease. `by` is "retry" (a client's
// request) or "sweep" (LeaseRecovery).
void count_taken_over(Context& context, const ids::OrderId& order_id, int32_t attempt,
                      std::string_view by);

// Like submit(), but also updates the row from the executor's response. After a failure the lease
// expires and the order is taken over again. Returns true if the executor has the order and the
// write did not fail.
bool resubmit_and_record(Context& context, const orders::TakenOverOrder& order);

// Parses the column submit_bytes. Returns DataLoss unless it is a Submit of this order.
absl::StatusOr<contracts::executor::SubmitRequest> parse_stored_submit(
    const ids::OrderId& order_id, const std::string& submit_bytes);

}  // namespace bookstore::checkout
