#pragma once

#include <functional>
#include <string>
#include <utility>

#include "tests/models/state.h"

namespace bookstore::models {

// Describes a transition in a trace. It is formatted only when a counterexample is printed, as
// "<actor> <number>: <action> order-<order> (<detail>)"; negative and empty parts are omitted.
struct Label {
  const char* actor = "";
  int number = -1;
  const char* action = "";
  int order = -1;
  const char* detail = "";

  std::string text() const {
    std::string line = actor;
    if (number >= 0) line += " " + std::to_string(number);
    line += std::string(": ") + action;
    if (order >= 0) line += " order-" + std::to_string(order);
    if (*detail != '\0') line += std::string(" (") + detail + ")";
    return line;
  }
};

// Receives the transitions that the parts of CheckoutModel generate for one state, enforces the
// scope's fault limits, and forwards them to the Explorer in the same order.
class TransitionSink {
 public:
  using Callback = std::function<void(State&&, bool, const Label&)>;
  TransitionSink(const Scope& scope, Callback callback)
      : scope_(scope), callback_(std::move(callback)) {}

  void add(State next, const Label& label) { callback_(std::move(next), false, label); }

  // Returns true if the scope's limit allows another fault of this kind.
  bool allows(const State& state, Fault fault) const {
    return state.faults[static_cast<size_t>(fault)] < limit(fault);
  }
  // Adds a fault transition, unless the scope's limit for `fault` is reached.
  void add_fault(State next, Fault fault, const Label& label) {
    if (!allows(next, fault)) return;
    if (limit(fault) != 255) ++next.faults[static_cast<size_t>(fault)];
    callback_(std::move(next), true, label);
  }
  // Adds a fault transition that has no counter, such as a leader crash, which Scope::terms bounds.
  void add_uncounted_fault(State next, const Label& label) {
    callback_(std::move(next), true, label);
  }

 private:
  int limit(Fault fault) const {
    switch (fault) {
      case Fault::kOrchestratorCrash:
        return scope_.orchestrator_crashes;
      case Fault::kPaymentCrash:
        return scope_.payment_crashes;
      case Fault::kLostSubmit:
        return scope_.lost_submits;
      case Fault::kLostCall:
        return scope_.lost_calls;
      case Fault::kProviderTimeout:
        return scope_.provider_timeouts;
      case Fault::kLostLog:
        return scope_.lost_logs;
    }
    return 0;
  }

  const Scope& scope_;
  Callback callback_;
};

}  // namespace bookstore::models
