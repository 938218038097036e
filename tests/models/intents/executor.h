#pragma once

#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "tests/models/intents/state.h"
#include "tests/models/replicated_log.h"
#include "tests/models/symbols.h"

namespace bookstore::models::intents {

// Runs the production OrderStateMachine and TwoPhaseCommit for the model's order. Every step is
// taken by a new leader, which needs only the log (docs/protocol.md E8). Inventory responds at
// once, and each transition is projected at once. State::log numbers the distinct states of the
// state machine. Not thread-safe.
class Executor {
 public:
  explicit Executor(const ReasonTable& reasons) : reasons_(reasons) {}

  // A call to payment, a proposal, or neither.
  struct Action {
    Call::Kind call = Call::kNone;
    std::optional<order_executor::Command> proposal = {};
  };
  // Returns the leader's next action. If that would be the call to which `replied` is the reply,
  // returns the proposal that follows from the reply, if any.
  const Action& next_action(const State& state, bool sold_out, const Call& replied = {});
  // Applies `command` and projects its transitions to the order's row.
  void append(const order_executor::Command& command, State& state);
  // Returns null if the order has not been accepted.
  const order_executor::Order* order(const State& state) const {
    return log_.state_machine(logs_[state.log]).order(order_id(0));
  }

 private:
  Action coordinate(const State& state, bool sold_out, const Call& replied) const;

  const ReasonTable& reasons_;
  ReplicatedLog log_{{}, models::Mutant::kNone};
  std::vector<uint32_t> logs_ = {log_.root()};  // The first log of each shape.
  std::map<std::tuple<uint8_t, bool, Call::Kind, uint8_t, uint8_t>, Action> actions_;
};

}  // namespace bookstore::models::intents
