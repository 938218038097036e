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

// Submits the order through executor_client::Client::submit() and records the vector clock events
// in `recorder`. Does not update the order's row.
executor_client::SubmitResult submit(Context& context,
                                     const contracts::executor::SubmitRequest& request,
                                     int32_t attempt,
                                     const std::shared_ptr<causality::Recorder>& recorder,
                                     base::Deadline deadline, const std::string& traceparent);

// The result of resubmit().
struct ResubmitResult {
  executor_client::SubmitResult result;
  std::string clock;  // The order's encoded vector clock after this attempt.
};
// Sends the stored Submit of an order that this process has taken over, after a client retry, lease
// recovery or an approved review.
ResubmitResult resubmit(Context& context, const orders::TakenOverOrder& order,
                        base::Deadline deadline, const std::string& traceparent);

// Counts and logs the takeover of an order with an expired lease. `by` is "retry" (a client's
// request) or "sweep" (LeaseRecovery).
void count_taken_over(Context& context, const base::OrderId& order_id, int32_t attempt,
                      std::string_view by);

// Like resubmit(), but with no client waiting. Updates the row from the executor's response.
// Rejects the order if the executor reports that its acceptance deadline has passed, unless an
// operator approved it. After any other failure the lease expires and the order is taken over
// again. Returns true if the executor has the order and the write did not fail.
bool resubmit_and_record(Context& context, const orders::TakenOverOrder& order);

}  // namespace bookstore::checkout
