#pragma once

#include <string>

#include "tests/models/executor.h"
#include "tests/models/orchestrators.h"
#include "tests/models/participants.h"

namespace bookstore::models {

// The Explorer model of an order's lifecycle, from claiming the idempotency key to retirement
// (docs/protocol.md K to F). It combines Orchestrators, Executor and Participants and defines the
// invariants. explorer.h describes the interface. Not thread-safe.
class CheckoutModel {
 public:
  using State = models::State;

  explicit CheckoutModel(const Scope& scope);

  State initial();
  template <class Emit>
  void successors(const State& state, Emit emit) {
    TransitionSink transitions(scope_, [&](State&& next, bool fault, const Label& label) {
      emit(std::move(next), fault, [&] { return label.text(); });
    });
    all_transitions(state, transitions);
  }
  void canonical(const State& state, std::string& bytes) const;
  const char* violated(const State& state) const;
  bool is_goal(const State& state) const;

 private:
  void all_transitions(const State& state, TransitionSink& transitions);
  const char* violated_by_order(const State& state, int order) const;

  const Scope scope_;
  ReasonTable reasons_;
  Participants participants_;
  Executor executor_;
  Orchestrators orchestrators_;
};

}  // namespace bookstore::models
