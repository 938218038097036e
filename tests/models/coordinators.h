#pragma once

#include "order_executor/coordinator/two_phase_commit.h"
#include "tests/models/interner.h"

namespace bookstore::models {

// Interns the states of the production coordinator (TwoPhaseCommit) by fingerprint, so that a model
// state stores only a number. Retry delays are zero because the model can already delay any
// transition arbitrarily. Not thread-safe.
class Coordinators {
 public:
  Coordinators() { initial_ = intern(order_executor::TwoPhaseCommit(config())); }

  // Returns the number of the initial state, with which each leader starts.
  uint32_t initial() const { return initial_; }

  // Applies `change` to a copy of state `coordinator` and returns the number of the result.
  template <class Change>
  uint32_t after(uint32_t coordinator, Change change) {
    order_executor::TwoPhaseCommit copy(states_[coordinator]);
    change(copy);
    return intern(copy);
  }
  const order_executor::TwoPhaseCommit& operator[](uint32_t number) const {
    return states_[number];
  }
  size_t size() const { return states_.size(); }

 private:
  static order_executor::TwoPhaseCommit::Config config() {
    order_executor::TwoPhaseCommit::Config config;
    config.retry_min_ms = 0;
    config.retry_max_ms = 0;
    return config;
  }
  uint32_t intern(const order_executor::TwoPhaseCommit& coordinator) {
    return states_.intern(coordinator.fingerprint(), [&] { return coordinator; });
  }

  Interner<order_executor::TwoPhaseCommit> states_;
  uint32_t initial_ = 0;
};

}  // namespace bookstore::models
