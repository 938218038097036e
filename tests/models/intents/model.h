#pragma once

#include <string>

#include "absl/functional/function_ref.h"
#include "tests/models/intents/executor.h"
#include "tests/models/intents/service.h"
#include "tests/models/intents/state.h"

namespace bookstore::models::intents {

// The safety invariants, as violated() reports them.
inline constexpr char kChargedTwice[] = "an idempotency key can be charged twice";
inline constexpr char kChargedWithoutOrder[] = "a charge has no completed or committing order";
inline constexpr char kOtherCardCharged[] = "a card was charged that the checks have not seen";
inline constexpr char kCompletedUnpaid[] =
    "an order counts as paid without a capture of its amount";
inline constexpr char kHoldUnknown[] = "a hold belongs to no payment row";
inline constexpr char kHoldLeftOpen[] = "an ended payment has a hold or can still get one";
inline constexpr char kProtocolViolation[] = "an order needs attention for a protocol violation";

// Implements the Model interface of explorer.h for one order, from the state awaiting_payment on.
// Any call that was ever sent may begin at any time. That includes every schedule that leases,
// webhooks, the shopper's page and repeated messages can cause. A transition counts as a fault if
// progress must not depend on it.
class Model {
 public:
  using State = intents::State;

  explicit Model(const Scope& scope) : scope_(scope) {}

  State initial() const { return {}; }
  template <class Emit>
  void successors(const State& state, Emit emit) {
    add_transitions(state, [&](State next, bool fault, Label label) {
      normalise(next);
      emit(next, fault, label);
    });
  }
  void canonical(const State& state, std::string& bytes) const { bytes.append(bytes_of(state)); }
  const char* violated(const State& state) const;
  // Returns true if the order and its payment have ended. violated() then excludes an open hold.
  bool is_goal(const State& state) const;

 private:
  using Label = absl::FunctionRef<std::string()>;
  using Add = absl::FunctionRef<void(State, bool fault, Label)>;

  void add_transitions(const State& state, Add add);
  void order_transitions(const State& state, Add add);
  void executor_transitions(const State& state, Add add);
  void begin_transitions(const State& state, Add add);
  void call_transitions(const State& state, size_t slot, Add add);
  void request_transitions(const State& state, size_t slot, Add add);
  void authorise_reply_transitions(const State& state, size_t slot, Add add);
  void normalise(State& state);

  const Scope scope_;
  ReasonTable reasons_;
  Service service_{scope_.mutant, reasons_};
  Executor executor_{reasons_};
};

}  // namespace bookstore::models::intents
