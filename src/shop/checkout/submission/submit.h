#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/concurrency/lease_worker.h"
#include "causality/recorder.h"
#include "checkout/context.h"
#include "checkout/submission/clock_jump_guard.h"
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
// Sends the order's stored Submit. Does not update its row. `host` is the vector clock host of
// the caller, if it has just stored its clock with the order. By default the attempt has its own.
Submitted submit(Context& context, const orders::TakenOverOrder& order, base::Deadline deadline,
                 const std::string& host = {});

// Counts and logs the takeover of an order with an expired lease. `by` is "retry" (a client's
// request) or "sweep" (LeaseRecovery).
void count_taken_over(Context& context, const ids::OrderId& order_id, int32_t attempt,
                      std::string_view by);

// Like submit(), but also updates the row from the executor's response. After a failure the lease
// expires and the order is taken over again. Returns true if the executor has the order and the
// write did not fail.
bool resubmit_and_record(Context& context, const orders::TakenOverOrder& order,
                         const std::string& host = {});

// Parses the column submit_bytes. Returns DataLoss unless it is a Submit of this order.
absl::StatusOr<contracts::executor::SubmitRequest> parse_stored_submit(
    const ids::OrderId& order_id, const std::string& submit_bytes);

// Background task that finishes orders whose checkout was interrupted, as shown by an expired lease
// (a request's time-limited right to process the order). It takes over up to 32 `submitting` orders
// at a time and resends their stored Submit request to the executor. This repeats until the
// executor has the order. Every 30 recovery intervals, it also rejects orders left `received` for
// 10 minutes after their lease and reviews undecided for four days.
//
// Every orchestrator runs one; compare-and-set on the row resolves races between them.
class LeaseRecovery {
 public:
  // Starts the thread, which first polls after `initial_delay_ms`. `context` must outlive this
  // object. The destructor waits for the calls in flight, which all have timeouts.
  LeaseRecovery(Context& context, base::DurationMs initial_delay_ms);

 private:
  void take_over_expired();
  void sweep();

  Context& context_;
  // Only the polling thread uses the next two.
  ClockJumpGuard clock_jump_guard_;
  base::SteadyMs sweep_at_ms_ = 0;
  base::LeaseWorker leases_;
};

}  // namespace bookstore::checkout
