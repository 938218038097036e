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
class Takeover {
 public:
  // Starts the thread. `context` must outlive this object. The destructor waits for resubmissions
  // in flight.
  explicit Takeover(Shared& shared);
  Takeover(const Takeover&) = delete;
  Takeover& operator=(const Takeover&) = delete;

 private:
  void take_over_lapsed();
  void sweep();

  Shared& shared_;
  EvenClock database_clock_;  // Used only by the task's thread.
  base::PeriodicTask task_;
};

}  // namespace bookstore::checkout
