#include "tests/models/shop.h"

#include "base/check.h"
#include "orders/key_decision.h"
#include "orders/order.h"

namespace bookstore::models {
namespace {

constexpr int16_t kLease = 1;  // In ticks of the model's clock.
constexpr int16_t kAcceptBefore = 2;  // In ticks of the model's clock.

std::string_view text_of(Reason reason) {
  switch (reason) {
    case Reason::kUnavailable:
      return orders::kReasonUnavailable;
    case Reason::kNoLeader:
      return orders::kReasonNoLeader;
    case Reason::kQueueFull:
      return orders::kReasonQueueFull;
    case Reason::kExpired:
      return orders::kReasonExpired;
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
  return {.same_form = row.form == form,
          .state = row.state,
          .reason = std::string(text_of(row.reason)),
          .was_in_review = row.was_in_review,
          .lease_left_ms = row.lease_until > state.now ? 1'000 : 0,
          .ended_ago_ms = later ? orders::kRefusalReplayedMs : 0};
}

bool bought_nothing(const Row& row) {
  return row.state == orders::State::kRejected || row.state == orders::State::kFailed;
}

Worker looking_for(int8_t key, int8_t form) {
  Worker worker;
  worker.pc = Pc::kFind;
  worker.key = key;
  worker.form = form;
  return worker;
}

}  // namespace

void move_row(State& state, int order, orders::State to) {
  Row& row = state.rows[static_cast<size_t>(order)];
  if (!orders::legal_move(row.state, to)) {
    state.violated = orders::terminal(row.state) ? "a row left its terminal state"
                                                 : "a row made an illegal state transition";
  }
  row.state = to;
}

void Shop::moves(const State& state, Moves& moves) {
  if (scope_.time_passes) {
    State next = state;
    ++next.now;
    moves.add(std::move(next), {"time", -1, "passes"});
  }
  sweep_moves(state, moves);
  late_submit_moves(state, moves);
  for (int number = 0; number < scope_.workers; ++number) {
    const Worker& worker = state.workers[static_cast<size_t>(number)];
    if (worker.pc == Pc::kIdle) {
      client_moves(state, number, moves);
      background_moves(state, number, moves);
      continue;
    }
    session_moves(state, number, moves);
    State next = state;
    next.workers[static_cast<size_t>(number)] = {};
    if (worker.pc == Pc::kSubmit) add_late(next, worker);
    moves.add_fault(std::move(next), Fault::kOrchestratorCrash, {"orchestrator", number, "crashes"});
  }
}

// A client retries until it has a final response; replay_violation() covers retries after that. A
// rejected client may try again, possibly with a corrected request.
void Shop::client_moves(const State& state, int number, Moves& moves) {
  for (int key = 0; key < scope_.keys; ++key) {
    const auto at = static_cast<size_t>(key);
    const bool heard = state.heard[at] != Answer::kNone;
    const bool refused =
        heard && bought_nothing(state.rows[static_cast<size_t>(state.heard_order[at])]);
    if (heard && !(refused && scope_.corrections)) continue;
    for (int8_t form = 0; form <= (scope_.corrections ? 1 : 0); ++form) {
      State next = state;
      next.heard[at] = Answer::kNone;
      next.heard_order[at] = -1;
      Worker& worker = next.workers[static_cast<size_t>(number)];
      worker = looking_for(static_cast<int8_t>(key), form);
      find(next, worker);
      moves.add(std::move(next), {"orchestrator", number,
                                  form == 0 ? "looks up the key of client"
                                            : "looks up the key of the corrected request of client",
                                  -1, key == 0 ? "0" : "1"});
    }
  }
}

void Shop::background_moves(const State& state, int number, Moves& moves) {
  for (int order = 0; order < scope_.orders; ++order) {
    const Row& row = state.rows[static_cast<size_t>(order)];
    const bool lapsed = row.exists && row.lease_until <= state.now;
    const bool revived = scope_.mutant == Mutant::kRejectedTakenOver &&
                         row.state == orders::State::kRejected && row.reason == Reason::kNoLeader;
    if (lapsed && (row.state == orders::State::kSubmitting || revived)) {
      State next = state;
      submit_again(next, next.workers[static_cast<size_t>(number)], order);
      moves.add(std::move(next), {"orchestrator", number, "takes over", order});
    }
    const bool again = scope_.mutant == Mutant::kApproveWithoutCompare &&
                       row.state == orders::State::kRejected && row.was_in_review;
    if (row.exists && (row.state == orders::State::kInReview || again)) {
      State next = state;
      move_row(next, order, orders::State::kSubmitting);
      next.rows[static_cast<size_t>(order)].reason = Reason::kNone;
      submit_again(next, next.workers[static_cast<size_t>(number)], order);
      moves.add(std::move(next), {"orchestrator", number, "approves", order});
    }
  }
}

// Adds the sweep and the review decline. Each is a single statement that needs no worker state.
void Shop::sweep_moves(const State& state, Moves& moves) {
  for (int order = 0; order < scope_.orders; ++order) {
    const Row& row = state.rows[static_cast<size_t>(order)];
    if (!row.exists) continue;
    const bool abandoned = row.state == orders::State::kReceived && row.lease_until <= state.now;
    if (!abandoned && row.state != orders::State::kInReview) continue;
    State next = state;
    Row& then = next.rows[static_cast<size_t>(order)];
    move_row(next, order, orders::State::kRejected);
    then.reason = abandoned ? Reason::kAbandoned : Reason::kDeclined;
    moves.add(std::move(next),
              {"orchestrator", -1, abandoned ? "sweeps the abandoned" : "declines", order});
  }
}

void Shop::free_key(State& state, int order) const {
  for (int8_t& record : state.keys) {
    if (record == order) record = -1;
  }
}

// --- One checkout session, from key lookup to response ---

// Reads the key and its row. Later compare-and-set steps check against the values read here.
void Shop::find(State& state, Worker& worker, bool again) const {
  const int8_t order = state.keys[static_cast<size_t>(worker.key)];
  std::optional<orders::FoundKey> found;
  if (order >= 0) {
    found = found_key(scope_, state, state.rows[static_cast<size_t>(order)], worker.form);
  }
  const orders::KeyDecision decision = orders::decide_key(found);
  worker = looking_for(worker.key, worker.form);
  worker.again = again;
  worker.order = order;
  if (order >= 0) {
    const Row& row = state.rows[static_cast<size_t>(order)];
    worker.attempt = row.attempt;
    worker.lease_running = row.lease_until > state.now;
  }
  switch (decision.verdict) {
    case orders::KeyVerdict::kNew:
    case orders::KeyVerdict::kTryAgain:
    case orders::KeyVerdict::kSupersede:
      worker.pc = Pc::kClaim;
      worker.replaces = order;
      worker.supersedes = decision.verdict == orders::KeyVerdict::kSupersede;
      if (again) worker = {};  // 409 in_progress
      return;
    case orders::KeyVerdict::kRetake:
      worker.pc = Pc::kRetake;
      return;
    case orders::KeyVerdict::kAskExecutor:
      worker.pc = Pc::kAskExecutor;
      return;
    case orders::KeyVerdict::kReplay:
      return answer(state, worker, state.rows[static_cast<size_t>(order)].answer);
    case orders::KeyVerdict::kReused:
    case orders::KeyVerdict::kInProgress:
    case orders::KeyVerdict::kTooManyTries:
      worker = {};
      return;
  }
}

// In one transaction: rejects a superseded order, creates the new order and assigns it the key.
void Shop::claim(State& state, Worker& worker) const {
  int8_t& record = state.keys[static_cast<size_t>(worker.key)];
  if (record != worker.replaces && scope_.mutant != Mutant::kHandOverWithoutCompare) {
    return find(state, worker, true);  // Another request won the race.
  }
  if (worker.supersedes) {
    Row& old = state.rows[static_cast<size_t>(worker.replaces)];
    const bool same = old.state == orders::State::kReceived && old.attempt == worker.attempt &&
                      old.lease_until <= state.now;
    if (!same && scope_.mutant != Mutant::kSupersedeWithoutCompare) {
      return find(state, worker, true);
    }
  }
  for (int order = 0; order < scope_.orders; ++order) {
    Row& row = state.rows[static_cast<size_t>(order)];
    if (row.exists) continue;
    if (worker.supersedes) {
      Row& old = state.rows[static_cast<size_t>(worker.replaces)];
      if (old.state == orders::State::kReceived) {
        move_row(state, worker.replaces, orders::State::kRejected);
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

void Shop::retake(State& state, Worker& worker) const {
  Row& row = state.rows[static_cast<size_t>(worker.order)];
  const bool same = row.state == orders::State::kReceived && row.attempt == worker.attempt &&
                    row.lease_until <= state.now;
  if (!same) return find(state, worker, true);
  ++row.attempt;
  row.lease_until = static_cast<int16_t>(state.now + kLease);
  worker.attempt = row.attempt;
  worker.pc = Pc::kCheck;
}

void Shop::take_over(State& state, Worker& worker) const {
  const Row& row = state.rows[static_cast<size_t>(worker.order)];
  const bool same = row.state == orders::State::kSubmitting && row.attempt == worker.attempt &&
                    row.lease_until <= state.now;
  if (!same) return find(state, worker, true);
  submit_again(state, worker, worker.order);
}

void Shop::submit_again(State& state, Worker& worker, int order) const {
  Row& row = state.rows[static_cast<size_t>(order)];
  if (scope_.mutant != Mutant::kTakeoverWithoutCompare) ++row.attempt;
  row.lease_until = static_cast<int16_t>(state.now + kLease);
  if (row.was_in_review) row.accept_before = static_cast<int16_t>(state.now + kAcceptBefore);
  worker = looking_for(worker.key, worker.form);
  worker.pc = Pc::kStart;
  worker.order = static_cast<int8_t>(order);
  worker.attempt = row.attempt;
  worker.accept_before = row.accept_before;
  const bool too_late = scope_.mutant == Mutant::kExpiredByOwnClock && !row.was_in_review &&
                        state.now > row.accept_before;
  if (too_late) {
    worker.pc = Pc::kRefuse;
    worker.refusal = Reason::kExpired;
  }
}

bool Shop::write_outcome(State& state, const Worker& worker, orders::State to, Reason reason,
                         Answer answer) const {
  Row& row = state.rows[static_cast<size_t>(worker.order)];
  const bool same = row.state == orders::State::kReceived && row.attempt == worker.attempt;
  if (!same && scope_.mutant != Mutant::kOutcomeWithoutCompare) return false;
  move_row(state, worker.order, to);
  row.reason = reason;
  row.answer = answer;
  row.was_in_review = to == orders::State::kInReview;
  if (to == orders::State::kSubmitting) {
    row.accept_before = static_cast<int16_t>(state.now + kAcceptBefore);
  }
  return true;
}

// Delivers the response, if a client is waiting, and ends the session.
void Shop::answer(State& state, Worker& worker, Answer answer) const {
  if (worker.key >= 0 && answer != Answer::kNone) {
    const auto key = static_cast<size_t>(worker.key);
    const Row& row = state.rows[static_cast<size_t>(worker.order)];
    if (row.state == orders::State::kReceived || row.answer != answer) {
      state.violated = "a response was sent before it was durable";
    }
    if (answer == Answer::kAccepted &&
        !state.observed[static_cast<size_t>(worker.order)].accepted) {
      state.violated = "202 for an order that the log has not accepted";
    }
    if (state.heard[key] != Answer::kNone &&
        !bought_nothing(state.rows[static_cast<size_t>(state.heard_order[key])]) &&
        (state.heard[key] != answer || state.heard_order[key] != worker.order)) {
      state.violated = "two different final responses for one key";
    }
    state.heard[key] = answer;
    state.heard_order[key] = worker.order;
  }
  worker = {};
}

// Adds the transition for a durable write and its response, plus a fault transition in which the
// process crashes between the two.
void Shop::done(State& state, const char* what, Moves& moves, const State& before,
                int number) const {
  const int order = before.workers[static_cast<size_t>(number)].order;
  State dead = state;
  const auto key = static_cast<size_t>(before.workers[static_cast<size_t>(number)].key);
  if (before.workers[static_cast<size_t>(number)].key >= 0 &&
      state.workers[static_cast<size_t>(number)].pc == Pc::kIdle &&
      state.heard[key] != before.heard[key]) {
    dead.heard = before.heard;
    dead.heard_order = before.heard_order;
    moves.add_fault(std::move(dead), Fault::kOrchestratorCrash,
                    {"orchestrator", number, what, order, "and crashes before responding"});
  }
  moves.add(std::move(state), {"orchestrator", number, what, order});
}

void Shop::session_moves(const State& state, int number, Moves& moves) {
  State next = state;
  Worker& worker = next.workers[static_cast<size_t>(number)];
  switch (worker.pc) {
    case Pc::kIdle:
    case Pc::kFind:
      return;
    case Pc::kClaim:
      claim(next, worker);
      return done(next, "claims the key", moves, state, number);
    case Pc::kRetake:
      retake(next, worker);
      return done(next, "retakes", moves, state, number);
    case Pc::kCheck:
      return check_moves(state, number, moves);
    case Pc::kAskExecutor: {
      for (int leader = 0; leader < scope_.terms; ++leader) {
        const LeaderStatus status = state.leaders[static_cast<size_t>(leader)].status;
        if (status != LeaderStatus::kLeads && status != LeaderStatus::kDeposed) continue;
        const bool known = executor_.find(state, leader, worker.order).has_value();
        const auto says = known ? orders::ExecutorSays::kKnown : orders::ExecutorSays::kUnknown;
        State said = state;
        Worker& then = said.workers[static_cast<size_t>(number)];
        const auto verdict = orders::decide_submitting(says, worker.lease_running ? 1'000 : 0);
        if (verdict == orders::SubmittingVerdict::kReplay) {
          answer(said, then, state.rows[static_cast<size_t>(worker.order)].answer);
        } else if (verdict == orders::SubmittingVerdict::kTakeOver) {
          then.pc = Pc::kTakeOver;
        } else {
          then = {};
        }
        done(said, "queries the executor for", moves, state, number);
      }
      worker = {};
      return moves.add(std::move(next), {"orchestrator", number, "responds 503 for",
                                         state.workers[static_cast<size_t>(number)].order});
    }
    case Pc::kTakeOver:
      take_over(next, worker);
      return done(next, "takes over", moves, state, number);
    case Pc::kStart:
    case Pc::kProbe:
    case Pc::kAsk:
      return submission_moves(state, number, moves);
    case Pc::kSubmit:
      return submit_moves(state, number, moves);
    case Pc::kRecord:
      record(next, worker);
      return done(next,
                  state.workers[static_cast<size_t>(number)].key >= 0 ? "responds 202 for"
                                                                      : "records as accepted",
                  moves, state, number);
    case Pc::kRefuse:
      refuse(next, worker);
      return done(next, "records as rejected", moves, state, number);
  }
}

// Chooses the validation result nondeterministically and stores it in one durable write.
void Shop::check_moves(const State& state, int number, Moves& moves) {
  struct Choice {
    orders::State to;
    Reason reason;
    Answer answer;
    const char* words;
  };
  std::vector<Choice> choices = {
      {orders::State::kSubmitting, Reason::kNone, Answer::kAccepted, "writes `submitting` for"}};
  if (scope_.outcome_review) {
    choices.push_back(
        {orders::State::kInReview, Reason::kNone, Answer::kInReview, "writes `in_review` for"});
  }
  if (scope_.outcome_refusals) {
    choices.push_back(
        {orders::State::kRejected, Reason::kVerdict, Answer::kRefused, "writes a rejection for"});
    choices.push_back({orders::State::kRejected, Reason::kUnavailable, Answer::kNone,
                       "writes `unavailable` for"});
  }
  for (const Choice& choice : choices) {
    State next = state;
    Worker& worker = next.workers[static_cast<size_t>(number)];
    if (scope_.mutant == Mutant::kAnswerBeforeOutcome && worker.key >= 0) {
      State early = state;
      Worker& hasty = early.workers[static_cast<size_t>(number)];
      const Worker goes_on = hasty;
      answer(early, hasty, choice.answer);
      hasty = goes_on;
      hasty.key = -1;
      moves.add(std::move(early), {"orchestrator", number, "responds early for", worker.order});
    }
    if (!write_outcome(next, worker, choice.to, choice.reason, choice.answer)) {
      find(next, worker, true);
    } else if (choice.to == orders::State::kSubmitting) {
      worker.pc = Pc::kStart;
      worker.first = true;
      worker.accept_before = next.rows[static_cast<size_t>(worker.order)].accept_before;
    } else {
      answer(next, worker, choice.answer);
    }
    done(next, choice.words, moves, state, number);
  }
}

const char* Shop::contradicted(const Scope& scope, const State& state, int key) {
  const auto at = static_cast<size_t>(key);
  if (state.heard[at] == Answer::kNone) return nullptr;
  const int8_t heard_order = state.heard_order[at];
  const Row& row = state.rows[static_cast<size_t>(heard_order)];
  if (bought_nothing(row)) return nullptr;  // The client may try again.
  if (state.keys[at] != heard_order) return "the key of a purchase was freed";
  const auto decision = orders::decide_key(found_key(scope, state, row, row.form));
  if (decision.verdict == orders::KeyVerdict::kRetake ||
      decision.verdict == orders::KeyVerdict::kInProgress) {
    return "an order is checked again after its final response";
  }
  if (row.answer != state.heard[at]) return "two different final responses for one key";
  return nullptr;
}

}  // namespace bookstore::models
