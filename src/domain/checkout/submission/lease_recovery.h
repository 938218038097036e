#pragma once

#include "base/concurrency/periodic_task.h"
#include "checkout/context.h"
#include "checkout/submission/clock_jump_guard.h"
#include "orders/store.h"

namespace bookstore::checkout {

// Background task that finishes orders whose checkout was interrupted, as shown by an expired lease
// (a request's time-limited right to process the order). Each round takes over up to 32
// `submitting` orders and resends their stored Submit request to the executor. This repeats until
// the executor has the order. Every 30th round also rejects orders left
// `received` for 10 minutes after their lease and reviews undecided for four days.
//
// It uses one thread, plus one per order in a round. Every orchestrator runs one; compare-and-set
// on the row resolves races between them.
class LeaseRecovery {
 public:
  // Starts the thread. `context` must outlive this object. The destructor waits for the current
  // round, whose calls all have timeouts.
  explicit LeaseRecovery(Context& context);
  LeaseRecovery(const LeaseRecovery&) = delete;
  LeaseRecovery& operator=(const LeaseRecovery&) = delete;

 private:
  // Runs one round. Returns true if it was full and the executor has all of its orders.
  bool take_over_expired();
  void sweep();

  Context& context_;
  ClockJumpGuard clock_jump_guard_;  // Used only by the task's thread.
  base::PeriodicTask task_;
};

}  // namespace bookstore::checkout
