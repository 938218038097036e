#pragma once

#include <optional>

#include "tests/models/coordinators.h"
#include "tests/models/moves.h"
#include "tests/models/participants.h"
#include "tests/models/replicated_log.h"
#include "tests/models/words.h"

namespace bookstore::models {

// Models the order executor: the production OrderStateMachine on a replicated log, and a production
// TwoPhaseCommit for each leader. Modelled by hand are the loop that connects them (append, apply,
// step and send, as in order_executor/server/node.cc), elections, the projector, and a network that
// drops, delays and duplicates calls. Not thread-safe.
class Executor {
 public:
  Executor(const Scope& scope, Words& words, const Participants& participants);

  void start(State& state);  // Makes leader 0 the leader of the initial state.
  // Adds all executor transitions that are enabled in `state`.
  void moves(const State& state, Moves& moves);
  // With Scope::synchronous_calls, adds the transitions of the calls in flight, which take priority
  // over all others. Returns false if there are none or the scope is not synchronous.
  bool prompt_moves(const State& state, Moves& moves);

  const order_executor::OrderMachine& machine(uint32_t log) const { return log_.machine(log); }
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
  std::optional<order_executor::Known> find(const State& state, int leader, int order) const;

 private:
  void lead(State& state, int leader, int16_t time);
  // Applies `change` to the leader's coordinator, steps it and executes the resulting actions.
  template <class Change>
  void coordinate(State& state, int leader, Change change);
  void take_duties(State& state, int leader, const order_executor::Duties& duties);
  void send(State& state, int leader, const order_executor::Send& list);
  void propose(State& state, int leader, const order_executor::Command& command);
  // Appends one entry, then commits and applies it in the same transition.
  const ReplicatedLog::Node& commit(State& state, int leader, uint16_t command, int16_t time);
  void observe(State& state, const ReplicatedLog::Node& node) const;
  void project(State& state, int leader, int order);
  void lose_call(State& state, int leader, CallSlot& slot);
  void take_answers(State& state, int leader, CallSlot& slot);
  void die(State& state, int leader);

  void election_moves(const State& state, Moves& moves);
  void log_moves(const State& state, int leader, Moves& moves);
  void call_moves(const State& state, int leader, Moves& moves);
  void projection_moves(const State& state, int leader, Moves& moves);
  void operator_moves(const State& state, int leader, Moves& moves);
  void late_moves(const State& state, Moves& moves);

  static order_executor::Send list_of(uint8_t participant, uint8_t call, unsigned orders);
  static void add_late(State& state, int leader, const CallSlot& slot);

  const Scope& scope_;
  Words& words_;
  const Participants& participants_;
  ReplicatedLog log_;
  Coordinators coordinators_;
};

}  // namespace bookstore::models
