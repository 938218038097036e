#pragma once

#include "order_executor/coordinator/two_phase_commit.h"
#include "tests/models/interner.h"

namespace bookstore::models {

// Interns the states of the production coordinator (TwoPhaseCommit) by fingerprint, so that a model
// state stores only a number. Retry delays are zero because the model can already delay any
// transition arbitrarily. Not thread-safe.
class Coordinators {
 public:
  Coordinators() { fresh_ = keep(order_executor::TwoPhase(config())); }

  // Returns the number of the initial state, with which each leader starts.
  uint32_t fresh() const { return fresh_; }

  // Applies `change` to a copy of state `coordinator` and returns the number of the result.
  template <class Change>
  uint32_t after(uint32_t coordinator, Change change) {
    order_executor::TwoPhase copy(known_[coordinator]);
    change(copy);
    return keep(copy);
  }
  const order_executor::TwoPhase& operator[](uint32_t number) const { return known_[number]; }
  size_t size() const { return known_.size(); }

 private:
  static order_executor::TwoPhase::Config config() {
    order_executor::TwoPhase::Config config;
    config.retry_min_ms = 0;
    config.retry_max_ms = 0;
    config.begin_linger_ms = 0;
    return config;
  }
  uint32_t keep(const order_executor::TwoPhase& coordinator) {
    return known_.intern(coordinator.fingerprint(), [&] { return coordinator; });
  }

  Interner<order_executor::TwoPhase> known_;
  uint32_t fresh_ = 0;
};

}  // namespace bookstore::models
