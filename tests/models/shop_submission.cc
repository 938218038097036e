#include <utility>

#include "base/check.h"
#include "orders/key_decision.h"
#include "orders/order.h"
#include "tests/models/shop.h"

// The transitions of one worker's submission, from the first probe to the row update or response.
namespace bookstore::models {
namespace {

using executor_client::Submission;
using Kind = Submission::Step::Kind;

Reason refusal_of(std::string_view refusal) {
  if (refusal == "queue_full") return Reason::kQueueFull;
  if (refusal == "expired") return Reason::kExpired;
  return Reason::kNoLeader;
}

Submission::Answer answer_of(order_executor::Verdict verdict) {
  switch (verdict) {
    case order_executor::Verdict::kApplied:
      return Submission::Answer::kAccepted;
    case order_executor::Verdict::kKnown:
      return Submission::Answer::kKnown;
    case order_executor::Verdict::kExpired:
      return Submission::Answer::kExpired;
    case order_executor::Verdict::kQueueFull:
      return Submission::Answer::kQueueFull;
    default:
      break;
  }
  BOOKSTORE_CHECK(false, "unexpected verdict for a Submit");
}

}  // namespace

void Shop::on_event(const State& state, int number, const State& next, SubmissionEvent event,
                    Moves& moves, const Label& label) {
  const Worker& worker = state.workers[static_cast<size_t>(number)];
  for (const SubmissionMove& move : after(worker.submission, event)) {
    State then = next;
    on_step(then, then.workers[static_cast<size_t>(number)], move);
    moves.add(std::move(then), label);
  }
}

void Shop::on_step(State& state, Worker& worker, const SubmissionMove& move) const {
  worker.submission = move.trace;
  const int8_t asked_before = std::exchange(worker.member, -1);
  switch (move.step.kind) {
    case Kind::kProbe:
      worker.pc = Pc::kProbe;
      return;
    case Kind::kSubmit:
      worker.pc = Pc::kSubmit;
      worker.member = static_cast<int8_t>(move.step.member);
      return;
    case Kind::kAsk:
      worker.pc = Pc::kAsk;
      worker.member = asked_before;
      return;
    case Kind::kAccepted:
    case Kind::kKnown:
      worker.pc = Pc::kRecord;
      return;
    case Kind::kUnknown:
      if (scope_.mutant == Mutant::kKeyFreedWhileSubmitting) free_key(state, worker.order);
      if (scope_.mutant != Mutant::kUnknownIsRefused) {
        worker = {};  // 503 outcome_unknown
        return;
      }
      [[fallthrough]];
    case Kind::kRefused: {
      const Reason refusal = refusal_of(move.step.refusal);
      const bool may =
          worker.first || refusal == Reason::kExpired || scope_.mutant == Mutant::kTakeoverGivesUp;
      // Another attempt's Submit may still be in flight, so only expiry can reject this order.
      if (!may) {
        worker = {};
        return;
      }
      worker.pc = Pc::kRefuse;
      worker.refusal = refusal;
      return;
    }
    case Kind::kPause:
      break;
  }
  BOOKSTORE_CHECK(false, "next_steps() must not return a pause");
}

void Shop::submission_moves(const State& state, int number, Moves& moves) {
  const Worker& worker = state.workers[static_cast<size_t>(number)];
  const int members = std::min(scope_.terms, 2);
  if (worker.pc == Pc::kStart) {
    for (int member = 0; member < members; ++member) {
      on_event(state, number, state, started_at(member), moves,
               {"orchestrator", number, "submits to the cached leader", worker.order,
                member == 0 ? "member 0" : "member 1"});
    }
  }
  if (worker.pc == Pc::kStart || worker.pc == Pc::kProbe) {
    unsigned answering = 0;
    unsigned leading = 0;
    for (int member = 0; member < members; ++member) {
      const LeaderStatus status = state.leaders[static_cast<size_t>(member)].status;
      if (status != LeaderStatus::kDead) answering |= 1u << member;
      if (status == LeaderStatus::kLeads || status == LeaderStatus::kDeposed) {
        leading |= 1u << member;
      }
    }
    State looking = state;
    looking.workers[static_cast<size_t>(number)].submission = after({}, started_looking())[0].trace;
    return on_event(looking, number, looking, probed(answering, leading), moves,
                    {"orchestrator", number, "has probed the members for", worker.order});
  }
  // Pc::kQuery: looks the order up by id at every running leader.
  bool known = false;
  for (int leader = 0; leader < scope_.terms; ++leader) {
    const auto found = executor_.find(state, leader, worker.order);
    if (!found) continue;
    known = true;
    State next = state;
    Worker& then = next.workers[static_cast<size_t>(number)];
    then.known = found->state;
    then.known_index = static_cast<uint16_t>(found->index);
    on_event(state, number, next, asked(true, -1), moves,
             {"orchestrator", number, "finds in the log", worker.order});
  }
  on_event(state, number, state, asked(false, -1), moves,
           {"orchestrator", number, known ? "cannot query for" : "does not find", worker.order});
  // Member numbers and terms coincide in the model, so a higher member leads a later term.
  for (int later = worker.member + 1; later < members; ++later) {
    const bool leads = state.leaders[static_cast<size_t>(later)].status == LeaderStatus::kLeads;
    if (!leads || executor_.find(state, later, worker.order)) continue;
    on_event(state, number, state, asked(false, later), moves,
             {"orchestrator", number, "resubmits to a later leader", worker.order});
  }
}

void Shop::submit_moves(const State& state, int number, Moves& moves) {
  const Worker& worker = state.workers[static_cast<size_t>(number)];
  const Leader& leader = state.leaders[static_cast<size_t>(worker.member)];
  if (leader.status == LeaderStatus::kNotYet) {
    int hint = -1;
    for (int other = 0; other < std::min(scope_.terms, 2); ++other) {
      if (state.leaders[static_cast<size_t>(other)].status == LeaderStatus::kLeads) hint = other;
    }
    on_event(state, number, state, answered(Submission::Answer::kNotLeader, hint), moves,
             {"orchestrator", number, "is redirected with", worker.order});
  } else if (leader.status != LeaderStatus::kDead) {
    State next = state;
    if (const auto submitted =
            executor_.submit(next, worker.member, worker.order, worker.accept_before)) {
      Worker& then = next.workers[static_cast<size_t>(number)];
      then.known = submitted->known;
      then.known_index = submitted->index;
      on_event(state, number, next, answered(answer_of(submitted->verdict), -1), moves,
               {"executor", worker.member, "processes the Submit of", worker.order});
    }
  }
  // The Submit gets no response. This is normal if the leader is dead or deposed, and a fault
  // otherwise.
  State next = state;
  add_late(next, worker);
  for (const SubmissionMove& move : after(worker.submission, unanswered())) {
    State then = next;
    on_step(then, then.workers[static_cast<size_t>(number)], move);
    const Label label{"orchestrator", number, "receives no response to its Submit of", worker.order};
    const bool nobody =
        leader.status == LeaderStatus::kDead || leader.status == LeaderStatus::kDeposed;
    if (nobody) {
      moves.add(std::move(then), label);
    } else {
      moves.add_fault(std::move(then), Fault::kLostSubmit, label);
    }
  }
}

// Records a sent Submit as late. It may arrive any number of times until its accept_before passes.
void Shop::add_late(State& state, const Worker& worker) const {
  LateSubmit* free = nullptr;
  for (LateSubmit& late : state.late_submits) {
    if (late.order == worker.order && late.accept_before == worker.accept_before) return;
    const bool refused = executor_.machine(state.log).time_ms() > late.accept_before;
    if (late.order < 0 || refused) free = &late;
  }
  BOOKSTORE_CHECK(free != nullptr, "too many late Submits; increase kLateMax");
  *free = {worker.order, worker.accept_before};
}

void Shop::late_submit_moves(const State& state, Moves& moves) {
  for (const LateSubmit& late : state.late_submits) {
    if (late.order < 0) continue;
    for (int leader = 0; leader < scope_.terms; ++leader) {
      if (state.leaders[static_cast<size_t>(leader)].status != LeaderStatus::kLeads) continue;
      const auto& machine = executor_.machine(state.log);
      // The result would be KNOWN, and no entry would be appended.
      if (late.accept_before <= machine.accept_before_ms(order_id(late.order))) continue;
      State next = state;
      executor_.submit(next, leader, late.order, late.accept_before);
      moves.add(std::move(next), {"executor", leader, "processes a late Submit of", late.order});
    }
  }
}

// Models resubmit_and_record(), which updates the row from the log. A checkout with a waiting
// client only responds; the projection updates its row (ADR 9).
void Shop::record(State& state, Worker& worker) const {
  Row& row = state.rows[static_cast<size_t>(worker.order)];
  if (worker.key >= 0) return answer(state, worker, row.answer);
  if (worker.known == orders::State::kAccepted) {
    if (row.state == orders::State::kSubmitting && row.attempt == worker.attempt) {
      move_row(state, worker.order, orders::State::kAccepted);
      row.index = worker.known_index;
    }
  } else {
    const auto judged =
        orders::judge_projection({row.state, row.index}, {worker.known, worker.known_index});
    if (judged == orders::Projection::kIllegal) {
      state.violated = "a projection found a row in an impossible state";
    }
    if (judged == orders::Projection::kApply) {
      row.state = worker.known;
      row.index = worker.known_index;
    }
  }
  answer(state, worker, row.answer);
}

void Shop::refuse(State& state, Worker& worker) const {
  Row& row = state.rows[static_cast<size_t>(worker.order)];
  const bool promised = row.was_in_review && scope_.mutant != Mutant::kReviewExpires;
  const bool same = row.state == orders::State::kSubmitting && row.attempt == worker.attempt;
  if (!same || promised) {
    if (worker.key >= 0 && !promised) return find(state, worker, true);
    worker = {};
    return;
  }
  move_row(state, worker.order, orders::State::kRejected);
  row.reason = worker.refusal;
  row.answer = Answer::kNone;
  worker = {};
}

}  // namespace bookstore::models
