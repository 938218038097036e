#pragma once

#include "base/concurrency/periodic_task.h"
#include "checkout/context.h"
#include "checkout/submission/clock_jump_guard.h"
#include "orders/store.h"

namespace bookstore::checkout {

// Background task that takes over `submitting` orders with an expired lease and resends their
// stored Submit, until the executor has them or they expire. It also rejects abandoned orders and
// overdue reviews. It uses one thread, plus one per order in a batch. Every orchestrator runs one;
// compare-and-set on the row resolves races between them.
class LeaseRecovery {
 public:
  // Starts the thread. `context` must outlive this object. The destructor waits for resubmissions
  // in flight.
  explicit LeaseRecovery(Context& context);
  LeaseRecovery(const LeaseRecovery&) = delete;
  LeaseRecovery& operator=(const LeaseRecovery&) = delete;

 private:
  void take_over_expired();
  void sweep();

  Context& context_;
  ClockJumpGuard clock_jump_guard_;  // Used only by the task's thread.
  base::PeriodicTask task_;
};

}  // namespace bookstore::checkout
