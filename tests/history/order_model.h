#pragma once

#include <cstdint>

#include "tests/history/operation.h"

// The sequential specification of one order (the model, in Porcupine's terms) against which
// histories are checked. The model is nondeterministic: the executor advances an order through the
// transitions of orders/state.h without any client operation. The checker therefore tracks a set of
// possible states, and each response narrows that set.
namespace bookstore::history {

// A set of model states, one bit per state.
using StateSet = uint32_t;
inline constexpr StateSet kNotSubmitted = 1;

// The kinds of indeterminate operations that have been invoked so far. Each may take effect at any
// later time, so the model treats it as one more internal transition.
struct Indeterminate {
  bool submit = false;
  bool cancel = false;
};

// Returns `from` plus all states that are reachable from it by internal transitions.
StateSet reachable(StateSet from, Indeterminate indeterminate);

// Returns the possible states after `operation` took effect and returned its response, or 0 if that
// response is impossible. `operation` must have an ok response.
//   submit   Accepts an unknown order. Has no effect on a known order.
//   read     Has no effect.
//   cancel   Cancels an accepted order. Aborts an order that is executing or needs attention,
//            which can then only fail. At most one cancel of an order succeeds.
StateSet apply_operation(const Operation& operation, StateSet from, Indeterminate indeterminate);

}  // namespace bookstore::history
