#pragma once

#include "tests/models/executor.h"
#include "tests/models/submissions.h"

namespace bookstore::models {

// Models clients, orchestrators, order rows and idempotency keys. Production code decides what an
// existing key means (orders/key_decision.h) and which reasons free a key, and runs the submission
// (executor_client/submission.h) and projection protocols. Modelled by hand are the compare-and-set
// statements of orders/store.cc and the sequence of steps in checkout/checkout.cc, checkout/payment
// and checkout/submission/submit.cc. Each transition makes at most one durable write, and a
// process may crash before or after it.
class Orchestrators {
 public:
  Orchestrators(const Scope& scope, Executor& executor) : scope_(scope), executor_(executor) {}

  // Adds all client and orchestrator transitions that are enabled in `state`.
  void add_transitions(const State& state, TransitionSink& transitions);
  // Checks that a retry with `key` would replay the final response that its client has received.
  // Returns the violation, or null.
  static const char* replay_violation(const Scope& scope, const State& state, int key);

 private:
  using Submission = executor_client::Submission;

  void client_transitions(const State& state, int worker, TransitionSink& transitions);
  void background_transitions(const State& state, int worker, TransitionSink& transitions);
  void sweep_transitions(const State& state, TransitionSink& transitions);
  void session_transitions(const State& state, int worker, TransitionSink& transitions);
  void validation_transitions(const State& state, int worker, TransitionSink& transitions);
  void payment_transitions(const State& state, int worker, int order, TransitionSink& transitions);
  void submission_transitions(const State& state, int worker, TransitionSink& transitions);
  void submit_transitions(const State& state, int worker, TransitionSink& transitions);
  void late_submit_transitions(const State& state, TransitionSink& transitions);

  void find(State& state, Worker& worker, bool again = false) const;
  void claim(State& state, Worker& worker) const;
  void retake(State& state, Worker& worker) const;
  // Starts a new attempt on the row, owned by `worker`, and resubmits the order.
  void resubmit(State& state, Worker& worker, int order) const;
  bool write_outcome(State& state, const Worker& worker, orders::State to, Reason reason,
                     Response response) const;
  void on_event(const State& state, int worker, const State& after, SubmissionEvent event,
                TransitionSink& transitions, const Label& label);
  void on_step(State& state, Worker& worker, const SubmissionStep& successor) const;
  void record(State& state, Worker& worker) const;
  void reject(State& state, Worker& worker) const;
  void respond(State& state, Worker& worker, Response response) const;
  void respond_accepted(State& state, Worker& worker) const;
  void free_key(State& state, int order) const;
  void add_write_transition(State& state, const char* action, TransitionSink& transitions,
                            const State& before, int number) const;
  void add_late(State& state, const Worker& worker) const;

  const Scope& scope_;
  Executor& executor_;
};

// Sets a row's state, and records a violation if orders/state.h forbids the transition.
void set_row_state(State& state, int order, orders::State to);

}  // namespace bookstore::models
