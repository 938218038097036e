#pragma once

#include <optional>

#include "tests/models/coordinators.h"
#include "tests/models/participants.h"
#include "tests/models/replicated_log.h"
#include "tests/models/symbols.h"
#include "tests/models/transitions.h"

namespace bookstore::models {

// Models the order executor: the production OrderStateMachine on a replicated log, and a production
// TwoPhaseCommit for each leader. Modelled by hand are the loop that connects them (append, apply,
// step and send, as in order_executor/server/node.cc), elections, the projector, and a network that
// drops, delays and duplicates calls. Not thread-safe.
class Executor {
 public:
  Executor(const Scope& scope, ReasonTable& reasons, const Participants& participants);

  void start(State& state);  // Makes leader 0 the leader of the initial state.
  // Adds all executor transitions that are enabled in `state`.
  void add_transitions(const State& state, TransitionSink& transitions);
  // With Scope::synchronous_calls, adds the transitions of the calls in flight, which take priority
  // over all others. Returns false if there are none or the scope is not synchronous.
  bool synchronous_call_transitions(const State& state, TransitionSink& transitions);

  const order_executor::OrderStateMachine& state_machine(uint32_t log) const {
    return log_.state_machine(log);
  }
  const ReplicatedLog& log() const { return log_; }

  // The leader's response to a Submit.
  struct Submitted {
    order_executor::Verdict verdict;
    orders::State known;
    uint16_t index;
  };
  // Processes a Submit at `leader`. Returns nullopt if that leader never responds.
  std::optional<Submitted> submit(State& state, int leader, int order, int16_t accept_before);
  // Looks the order up at `leader`, as a read-only request does. Returns nullopt if the leader is
  // not running or does not have the order.
  std::optional<order_executor::OrderSummary> find(const State& state, int leader, int order) const;

 private:
  void become_leader(State& state, int leader, int16_t time);
  // Applies `change` to the leader's coordinator, steps it and executes the resulting actions.
  template <class Change>
  void coordinate(State& state, int leader, Change change);
  void execute_actions(State& state, int leader, const order_executor::CoordinatorActions& actions);
  void send(State& state, int leader, const order_executor::BatchRequest& batch);
  void propose(State& state, int leader, const order_executor::Command& command);
  // Appends one entry, then commits and applies it in the same transition.
  const ReplicatedLog::Node& commit(State& state, int leader, uint16_t command, int16_t time);
  void observe(State& state, const ReplicatedLog::Node& node) const;
  void project(State& state, int leader, int order);
  void lose_call(State& state, int leader, CallSlot& slot);
  void deliver_results(State& state, int leader, CallSlot& slot);
  void stop_leader(State& state, int leader);

  void election_transitions(const State& state, TransitionSink& transitions);
  void begin_new_cluster(const State& state, int first_leader, TransitionSink& transitions);
  void log_transitions(const State& state, int leader, TransitionSink& transitions);
  void call_transitions(const State& state, int leader, TransitionSink& transitions);
  void projection_transitions(const State& state, int leader, TransitionSink& transitions);
  void operator_transitions(const State& state, int leader, TransitionSink& transitions);
  void late_transitions(const State& state, TransitionSink& transitions);

  static order_executor::BatchRequest make_batch(uint8_t participant, uint8_t call,
                                                 unsigned orders);
  static void add_late(State& state, int leader, const CallSlot& slot);

  const Scope& scope_;
  ReasonTable& reasons_;
  const Participants& participants_;
  ReplicatedLog log_;
  Coordinators coordinators_;
};

}  // namespace bookstore::models
