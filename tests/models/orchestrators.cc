#include "tests/models/orchestrators.h"

#include "base/check.h"
#include "orders/key_decision.h"
#include "orders/order.h"
#include "orders/payment/payment_decision.h"

namespace bookstore::models {
namespace {

constexpr int16_t kLease = 1;         // In ticks of the model's clock.
constexpr int16_t kAcceptBefore = 2;  // In ticks of the model's clock.

std::string_view text_of(Reason reason) {
  switch (reason) {
    case Reason::kUnavailable:
    case Reason::kNotSubmitted:
      return orders::kReasonUnavailable;
    case Reason::kAbandoned:
      return orders::kReasonAbandoned;
    case Reason::kDeclined:
      return "review_declined";
    case Reason::kVerdict:
      return "order_declined";
    case Reason::kSuperseded:
      return orders::kReasonSuperseded;
    case Reason::kNone:
      break;
  }
  return "";
}

orders::FoundKey found_key(const Scope& scope, const State& state, const Row& row, int8_t form) {
  // Some time after a rejection, the same request counts as a new attempt. The model assumes that
  // this time has passed as long as the scope has a free order row.
  const bool later = scope.corrections && !state.rows[static_cast<size_t>(scope.orders - 1)].exists;
  return {.same_request = row.form == form,
          .state = row.state,
          .reason = std::string(text_of(row.reason)),
          .acknowledged = row.acknowledged,
          .lease_left_ms = row.lease_until > state.now ? 1'000 : 0,
          .ended_ago_ms = later ? orders::kRejectionReplayMs : 0};
}

bool is_unsuccessful(const Row& row) {
  return row.state == orders::State::kRejected || row.state == orders::State::kFailed;
}

Worker lookup_worker(int8_t key, int8_t form) {
  Worker worker;
  worker.pc = Pc::kFind;
  worker.key = key;
  worker.form = form;
  return worker;
}

}  // namespace

void set_row_state(State& state, int order, orders::State to) {
  Row& row = state.rows[static_cast<size_t>(order)];
  if (!orders::is_legal_transition(row.state, to)) {
    state.violated = orders::terminal(row.state) ? "a row left its terminal state"
                                                 : "a row made an illegal state transition";
  }
  row.state = to;
}

void Orchestrators::add_transitions(const State& state, TransitionSink& transitions) {
  if (scope_.time_passes) {
    State next = state;
    ++next.now;
    transitions.add(next, {"time", -1, "passes"});
  }
  sweep_transitions(state, transitions);
  late_submit_transitions(state, transitions);
  for (int number = 0; number < scope_.workers; ++number) {
    const Worker& worker = state.workers[static_cast<size_t>(number)];
    if (worker.pc == Pc::kIdle) {
      client_transitions(state, number, transitions);
      background_transitions(state, number, transitions);
      continue;
    }
    session_transitions(state, number, transitions);
    State next = state;
    next.workers[static_cast<size_t>(number)] = {};
    if (worker.pc == Pc::kSubmit) add_late(next, worker);
    transitions.add_fault(next, Fault::kOrchestratorCrash, {"orchestrator", number, "crashes"});
  }
}

// A client retries until it has a final response; replay_violation() covers retries after that. A
// rejected client may try again, possibly with a corrected request.
void Orchestrators::client_transitions(const State& state, int number,
                                       TransitionSink& transitions) {
  for (int key = 0; key < scope_.keys; ++key) {
    const auto at = static_cast<size_t>(key);
    const bool has_response = state.client_response[at] != Response::kNone;
    const bool rejected =
        has_response &&
        is_unsuccessful(state.rows[static_cast<uint8_t>(state.client_response_order[at])]);
    if (has_response && !(rejected && scope_.corrections)) continue;
    const int8_t forms = scope_.corrections ? 2 : 1;
    for (int8_t form = 0; form < forms; ++form) {
      State next = state;
      next.client_response[at] = Response::kNone;
      next.client_response_order[at] = -1;
      Worker& worker = next.workers[static_cast<size_t>(number)];
      worker = lookup_worker(static_cast<int8_t>(key), form);
      find(next, worker);
      transitions.add(next, {"orchestrator", number,
                             form == 0 ? "looks up the key of client"
                                       : "looks up the key of the corrected request of client",
                             -1, key == 0 ? "0" : "1"});
    }
  }
}

void Orchestrators::background_transitions(const State& state, int number,
                                           TransitionSink& transitions) {
  for (int order = 0; order < scope_.orders; ++order) {
    const Row& row = state.rows[static_cast<size_t>(order)];
    // Without time, a lease ends with the session of the scope's only orchestrator.
    const bool lease_expired = row.exists && (row.lease_until <= state.now || !scope_.time_passes);
    // A shopper's status request runs the payment step without the lease.
    if (row.state == orders::State::kAwaitingPayment)
      payment_transitions(state, number, order, transitions);
    const bool revived =
        scope_.mutant == Mutant::kRejectedTakenOver && row.reason == Reason::kDeclined;
    if (lease_expired && (row.state == orders::State::kSubmitting || revived)) {
      State next = state;
      resubmit(next, next.workers[static_cast<size_t>(number)], order);
      transitions.add(next, {"orchestrator", number, "takes over", order});
    }
    const bool again = scope_.mutant == Mutant::kApproveWithoutCas &&
                       row.state == orders::State::kRejected && row.acknowledged;
    if (row.exists && (row.state == orders::State::kInReview || again)) {
      State next = state;
      set_row_state(next, order, orders::State::kSubmitting);
      next.rows[static_cast<size_t>(order)].reason = Reason::kNone;
      next.rows[static_cast<size_t>(order)].needs_review = false;
      resubmit(next, next.workers[static_cast<size_t>(number)], order);
      transitions.add(next, {"orchestrator", number, "approves", order});
    }
  }
}

// Applies a final result of Authorise, as the checkout request (docs/protocol.md A11) or a worker.
void Orchestrators::payment_transitions(const State& state, int number, int order,
                                        TransitionSink& transitions) {
  const auto at = static_cast<size_t>(order);
  const Intent intent = state.provider[at].intent;
  if (intent == Intent::kNone) return;
  State next = state;
  Worker& worker = next.workers[static_cast<size_t>(number)];
  const orders::PaymentDecision decision = orders::decide_payment(
      {.authorisation = intent == Intent::kDeclined ? orders::Authorisation::kDeclined
                                                    : orders::Authorisation::kAuthorised,
       .needs_review = state.rows[at].needs_review && scope_.mutant != Mutant::kReviewSkipped});
  set_row_state(next, order, decision.to);
  if (decision.card_declined) next.rows[at].reason = Reason::kDeclined;
  if (decision.to == orders::State::kSubmitting) {
    resubmit(next, worker, order);
  } else {
    respond(next, worker, Response::kOrder);
  }
  add_write_transition(next, "stores the result of Authorise", transitions, state, number);
}

// Adds the sweep, the abandoned payment and the review decline. Each is a single statement that
// needs no worker state.
void Orchestrators::sweep_transitions(const State& state, TransitionSink& transitions) {
  for (int order = 0; order < scope_.orders; ++order) {
    const Row& row = state.rows[static_cast<size_t>(order)];
    if (!row.exists) continue;
    const bool abandoned = row.state == orders::State::kReceived && row.lease_until <= state.now;
    const bool unpaid = row.state == orders::State::kAwaitingPayment && scope_.card == Card::kAny;
    if (!abandoned && !unpaid && row.state != orders::State::kInReview) continue;
    State next = state;
    Row& updated = next.rows[static_cast<size_t>(order)];
    set_row_state(next, order, orders::State::kRejected);
    updated.reason = abandoned ? Reason::kAbandoned : Reason::kDeclined;
    transitions.add(next,
                    {"orchestrator", -1, abandoned ? "sweeps the abandoned" : "declines", order});
  }
}

void Orchestrators::free_key(State& state, int order) const {
  for (int8_t& record : state.keys) {
    if (record == order) record = -1;
  }
}

// --- One checkout session, from key lookup to response ---

// Reads the key and its row. Later compare-and-set steps check against the values read here.
void Orchestrators::find(State& state, Worker& worker, bool again) const {
  const int8_t order = state.keys[static_cast<size_t>(worker.key)];
  std::optional<orders::FoundKey> found;
  if (order >= 0) {
    found = found_key(scope_, state, state.rows[static_cast<size_t>(order)], worker.form);
  }
  const orders::KeyDecision decision = orders::decide_key(found);
  worker = lookup_worker(worker.key, worker.form);
  worker.lost_race = again;
  worker.order = order;
  if (order >= 0) {
    const Row& row = state.rows[static_cast<size_t>(order)];
    worker.attempt = row.attempt;
  }
  switch (decision.action) {
    case orders::KeyAction::kNew:
    case orders::KeyAction::kTryAgain:
    case orders::KeyAction::kSupersede:
      worker.pc = Pc::kClaim;
      worker.replaces = order;
      worker.supersedes = decision.action == orders::KeyAction::kSupersede;
      if (again) worker = {};  // 409 in_progress
      return;
    case orders::KeyAction::kRetake:
      worker.pc = Pc::kRetake;
      return;
    case orders::KeyAction::kReplay:
      return respond(state, worker, state.rows[static_cast<size_t>(order)].response);
    case orders::KeyAction::kReused:
    case orders::KeyAction::kInProgress:
    case orders::KeyAction::kPaymentInProgress:
    case orders::KeyAction::kTooManyTries:
    case orders::KeyAction::kLost:
      worker = {};
      return;
  }
}

// In one transaction: rejects a superseded order, creates the new order and assigns it the key.
void Orchestrators::claim(State& state, Worker& worker) const {
  int8_t& record = state.keys[static_cast<size_t>(worker.key)];
  if (record != worker.replaces && scope_.mutant != Mutant::kKeyTransferWithoutCas) {
    return find(state, worker, true);  // Another request won the race.
  }
  if (worker.supersedes) {
    Row& old = state.rows[static_cast<size_t>(worker.replaces)];
    const bool same = old.state == orders::State::kReceived && old.attempt == worker.attempt &&
                      old.lease_until <= state.now;
    if (!same && scope_.mutant != Mutant::kSupersedeWithoutCas) {
      return find(state, worker, true);
    }
  }
  for (int order = 0; order < scope_.orders; ++order) {
    Row& row = state.rows[static_cast<size_t>(order)];
    if (row.exists) continue;
    if (worker.supersedes) {
      Row& old = state.rows[static_cast<size_t>(worker.replaces)];
      if (old.state == orders::State::kReceived) {
        set_row_state(state, worker.replaces, orders::State::kRejected);
        old.reason = Reason::kSuperseded;
      }
    }
    row = {};
    row.exists = true;
    row.attempt = 1;
    row.lease_until = static_cast<int16_t>(state.now + kLease);
    row.key = worker.key;
    row.form = worker.form;
    record = static_cast<int8_t>(order);
    worker.pc = Pc::kCheck;
    worker.replaces = -1;
    worker.supersedes = false;
    worker.order = static_cast<int8_t>(order);
    worker.attempt = 1;
    return;
  }
  worker = {};  // The scope has no free order row.
}

void Orchestrators::retake(State& state, Worker& worker) const {
  Row& row = state.rows[static_cast<size_t>(worker.order)];
  const bool same = row.state == orders::State::kReceived && row.attempt == worker.attempt &&
                    row.lease_until <= state.now;
  if (!same) return find(state, worker, true);
  ++row.attempt;
  row.lease_until = static_cast<int16_t>(state.now + kLease);
  worker.attempt = row.attempt;
  worker.pc = Pc::kCheck;
}

void Orchestrators::resubmit(State& state, Worker& worker, int order) const {
  Row& row = state.rows[static_cast<size_t>(order)];
  const bool is_takeover = row.accept_before != 0;
  const bool expired = is_takeover && state.now > row.accept_before;
  const auto accept_before = static_cast<int16_t>(state.now + kAcceptBefore);
  ++row.attempt;
  row.lease_until = static_cast<int16_t>(state.now + kLease);
  if (!is_takeover || scope_.mutant != Mutant::kAcceptBeforeNotStored)
    row.accept_before = accept_before;
  worker = lookup_worker(worker.key, worker.form);
  worker.pc = Pc::kStart;
  worker.order = static_cast<int8_t>(order);
  worker.attempt = row.attempt;
  worker.accept_before = accept_before;
  if (expired && scope_.mutant == Mutant::kExpiredByOwnClock) reject(state, worker);
}

bool Orchestrators::write_outcome(State& state, const Worker& worker, orders::State to,
                                  Reason reason, Response response) const {
  Row& row = state.rows[static_cast<size_t>(worker.order)];
  const bool same = row.state == orders::State::kReceived && row.attempt == worker.attempt;
  if (!same && scope_.mutant != Mutant::kOutcomeWithoutCas) return false;
  set_row_state(state, worker.order, to);
  row.reason = reason;
  row.response = response;
  row.acknowledged = to == orders::State::kAwaitingPayment;
  return true;
}

// Delivers the response, if a client is waiting, and ends the session.
void Orchestrators::respond(State& state, Worker& worker, Response response) const {
  if (worker.key >= 0 && response != Response::kNone) {
    const auto key = static_cast<size_t>(worker.key);
    const Row& row = state.rows[static_cast<size_t>(worker.order)];
    if (row.state == orders::State::kReceived || row.response != response) {
      state.violated = "a response was sent before it was durable";
    }
    if (state.client_response[key] != Response::kNone &&
        !is_unsuccessful(state.rows[static_cast<uint8_t>(state.client_response_order[key])]) &&
        (state.client_response[key] != response ||
         state.client_response_order[key] != worker.order)) {
      state.violated = "two different final responses for one key";
    }
    state.client_response[key] = response;
    state.client_response_order[key] = worker.order;
  }
  worker = {};
}

void Orchestrators::respond_accepted(State& state, Worker& worker) const {
  if (worker.key >= 0 && !state.observed[static_cast<size_t>(worker.order)].accepted)
    state.violated = "`accepted` for an order that the log has not accepted";
  respond(state, worker, Response::kOrder);
}

// Adds the transition for a durable write and its response, plus a fault transition in which the
// process crashes between the two.
void Orchestrators::add_write_transition(State& state, const char* action,
                                         TransitionSink& transitions, const State& before,
                                         int number) const {
  const int order = before.workers[static_cast<size_t>(number)].order;
  State dead = state;
  const auto key = static_cast<size_t>(before.workers[static_cast<size_t>(number)].key);
  if (before.workers[static_cast<size_t>(number)].key >= 0 &&
      state.workers[static_cast<size_t>(number)].pc == Pc::kIdle &&
      state.client_response[key] != before.client_response[key]) {
    dead.client_response = before.client_response;
    dead.client_response_order = before.client_response_order;
    transitions.add_fault(dead, Fault::kOrchestratorCrash,
                          {"orchestrator", number, action, order, "and crashes before responding"});
  }
  transitions.add(state, {"orchestrator", number, action, order});
}

void Orchestrators::session_transitions(const State& state, int number,
                                        TransitionSink& transitions) {
  State next = state;
  Worker& worker = next.workers[static_cast<size_t>(number)];
  switch (worker.pc) {
    case Pc::kIdle:
    case Pc::kFind:
      return;
    case Pc::kClaim:
      claim(next, worker);
      return add_write_transition(next, "claims the key", transitions, state, number);
    case Pc::kRetake:
      retake(next, worker);
      return add_write_transition(next, "retakes", transitions, state, number);
    case Pc::kCheck:
      return validation_transitions(state, number, transitions);
    case Pc::kPay: {
      const int order = worker.order;
      if (state.rows[static_cast<size_t>(order)].state == orders::State::kAwaitingPayment ||
          scope_.mutant == Mutant::kPaymentOutcomeWithoutCas)
        payment_transitions(state, number, order, transitions);
      respond(next, worker, Response::kOrder);
      return transitions.add(next,
                             {"orchestrator", number, "responds `awaiting_payment` for", order});
    }
    case Pc::kStart:
    case Pc::kProbe:
    case Pc::kQuery:
      return submission_transitions(state, number, transitions);
    case Pc::kSubmit:
      return submit_transitions(state, number, transitions);
    case Pc::kRecord:
      record(next, worker);
      return add_write_transition(next,
                                  state.workers[static_cast<size_t>(number)].key >= 0
                                      ? "responds 202 for"
                                      : "records as accepted",
                                  transitions, state, number);
  }
}

// Chooses the validation result nondeterministically and stores it in one durable write.
void Orchestrators::validation_transitions(const State& state, int number,
                                           TransitionSink& transitions) {
  struct Choice {
    orders::State to;
    Reason reason;
    Response response;
    const char* label;
    bool needs_review = false;
  };
  std::vector<Choice> choices = {{orders::State::kAwaitingPayment, Reason::kNone, Response::kOrder,
                                  "writes `awaiting_payment` for"}};
  if (scope_.outcome_review) {
    choices.push_back({orders::State::kAwaitingPayment, Reason::kNone, Response::kOrder,
                       "writes `awaiting_payment` with a review for", true});
  }
  if (scope_.outcome_rejections) {
    choices.push_back({orders::State::kRejected, Reason::kVerdict, Response::kRejected,
                       "writes a rejection for"});
    choices.push_back({orders::State::kRejected, Reason::kUnavailable, Response::kNone,
                       "writes `unavailable` for"});
  }
  for (const Choice& choice : choices) {
    State next = state;
    Worker& worker = next.workers[static_cast<size_t>(number)];
    if (scope_.mutant == Mutant::kRespondBeforeOutcome && worker.key >= 0) {
      State early = state;
      Worker& early_worker = early.workers[static_cast<size_t>(number)];
      const Worker saved_worker = early_worker;
      respond(early, early_worker, choice.response);
      early_worker = saved_worker;
      early_worker.key = -1;
      transitions.add(early, {"orchestrator", number, "responds early for", worker.order});
    }
    if (!write_outcome(next, worker, choice.to, choice.reason, choice.response)) {
      find(next, worker, true);
    } else if (choice.to == orders::State::kAwaitingPayment) {
      worker.pc = Pc::kPay;
      next.rows[static_cast<size_t>(worker.order)].needs_review = choice.needs_review;
    } else {
      respond(next, worker, choice.response);
    }
    add_write_transition(next, choice.label, transitions, state, number);
  }
}

const char* Orchestrators::replay_violation(const Scope& scope, const State& state, int key) {
  const auto at = static_cast<size_t>(key);
  if (state.client_response[at] == Response::kNone) return nullptr;
  const int8_t client_response_order = state.client_response_order[at];
  const Row& row = state.rows[static_cast<size_t>(client_response_order)];
  if (is_unsuccessful(row)) return nullptr;  // The client may try again.
  if (state.keys[at] != client_response_order) return "the key of a purchase was freed";
  const auto decision = orders::decide_key(found_key(scope, state, row, row.form));
  if (decision.action == orders::KeyAction::kRetake ||
      decision.action == orders::KeyAction::kInProgress) {
    return "an order is checked again after its final response";
  }
  if (row.response != state.client_response[at]) return "two different final responses for one key";
  return nullptr;
}

}  // namespace bookstore::models
