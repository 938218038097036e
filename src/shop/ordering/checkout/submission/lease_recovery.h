#pragma once

#include "base/concurrency/lease_worker.h"
#include "checkout/context.h"
#include "checkout/submission/clock_jump_guard.h"
#include "orders/store.h"

namespace bookstore::checkout {

// Background task that finishes orders whose checkout was interrupted, as shown by an expired lease
// (a request's time-limited right to process the order). It takes over up to 32 `submitting` orders
// at a time and resends their stored Submit request to the executor. This repeats until the
// executor has the order. Every 30 recovery intervals, it also rejects orders left `received` for
// 10 minutes after their lease and reviews undecided for four days.
//
// Every orchestrator runs one; compare-and-set on the row resolves races between them.
class LeaseRecovery {
 public:
  // Starts the thread. `context` must outlive this object. The destructor waits for the calls in
  // flight, which all have timeouts.
  explicit LeaseRecovery(Context& context);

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
