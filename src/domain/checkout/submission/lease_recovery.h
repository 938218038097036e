#pragma once

#include "base/concurrency/periodic_task.h"
#include "checkout/context.h"
#include "checkout/submission/clock_jump_guard.h"
#include "orders/store.h"

namespace bookstore::checkout {

// Takes over `submitting` orders whose lease is over and submits their stored bytes again, until
// the executor knows them or their time is past; sweeps abandoned orders, expired keys and reviews
// that nobody decided. One thread, and one more for each order of a batch. Every orchestrator has
// one: what two of them meet is decided by the row's compare.
class Takeover {
 public:
  // Starts the thread. The destructor waits for resubmissions that are in flight.
  explicit Takeover(Shared& shared);
  Takeover(const Takeover&) = delete;
  Takeover& operator=(const Takeover&) = delete;

 private:
  void take_over_lapsed();
  void sweep();

  Shared& shared_;
  EvenClock database_clock_;  // of the thread
  base::PeriodicTask task_;
};

}  // namespace bookstore::checkout
