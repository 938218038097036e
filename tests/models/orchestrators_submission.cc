#include <utility>

#include "base/check.h"
#include "orders/key_decision.h"
#include "orders/order.h"
#include "tests/models/orchestrators.h"

// The transitions of one worker's submission, from the first probe to the row update or response.
namespace bookstore::models {
namespace {

using executor_client::Submission;
using Kind = Submission::Step::Kind;

Submission::Outcome submit_outcome(order_executor::Verdict verdict) {
  switch (verdict) {
    case order_executor::Verdict::kApplied:
      return Submission::Outcome::kAccepted;
    case order_executor::Verdict::kDuplicate:
      return Submission::Outcome::kAlreadyAccepted;
    case order_executor::Verdict::kExpired:
      return Submission::Outcome::kExpired;
    case order_executor::Verdict::kQueueFull:
      return Submission::Outcome::kQueueFull;
    default:
      break;
  }
  BOOKSTORE_CHECK(false, "unexpected verdict for a Submit");
}

}  // namespace

void Orchestrators::on_event(const State& state, int number, const State& next,
                             SubmissionEvent event, TransitionSink& transitions,
                             const Label& label) {
  const Worker& worker = state.workers[static_cast<size_t>(number)];
  for (const SubmissionStep& successor : next_steps(worker.submission, event)) {
    State updated = next;
    on_step(updated, updated.workers[static_cast<size_t>(number)], successor);
    transitions.add(updated, label);
  }
}

void Orchestrators::on_step(State& state, Worker& worker, const SubmissionStep& successor) const {
  worker.submission = successor.trace;
  const int8_t previous_member = std::exchange(worker.member, -1);
  switch (successor.step.kind) {
    case Kind::kProbe:
      worker.pc = Pc::kProbe;
      return;
    case Kind::kSubmit:
      worker.pc = Pc::kSubmit;
      worker.member = static_cast<int8_t>(successor.step.member);
      return;
    case Kind::kQuery:
      worker.pc = Pc::kQuery;
      worker.member = previous_member;
      return;
    case Kind::kAccepted:
    case Kind::kAlreadyAccepted:
      worker.pc = Pc::kRecord;
      return;
    case Kind::kUnknown:
      if (scope_.mutant == Mutant::kKeyFreedWhileSubmitting) free_key(state, worker.order);
      if (scope_.mutant == Mutant::kUnknownIsRejected) return reject(state, worker);
      if (scope_.mutant == Mutant::kAcceptedBeforeCommit) return respond_accepted(state, worker);
      return respond(state, worker, Response::kOrder);
    case Kind::kRejected:
      if (scope_.mutant == (successor.step.rejection == "expired" ? Mutant::kReviewExpires
                                                                  : Mutant::kRejectedWithoutLeader))
        return reject(state, worker);
      return respond(state, worker, Response::kOrder);
    case Kind::kPause:
      break;
  }
  BOOKSTORE_CHECK(false, "next_steps() must not return a pause");
}

void Orchestrators::submission_transitions(const State& state, int number,
                                           TransitionSink& transitions) {
  const Worker& worker = state.workers[static_cast<size_t>(number)];
  const int members = std::min(scope_.terms, 2);
  if (worker.pc == Pc::kStart) {
    for (int member = 0; member < members; ++member) {
      on_event(state, number, state, started_at(member), transitions,
               {"orchestrator", number, "submits to the cached leader", worker.order,
                member == 0 ? "member 0" : "member 1"});
    }
  }
  if (worker.pc == Pc::kStart || worker.pc == Pc::kProbe) {
    unsigned responding = 0;
    unsigned leading = 0;
    for (int member = 0; member < members; ++member) {
      const LeaderStatus status = state.leaders[static_cast<size_t>(member)].status;
      if (status != LeaderStatus::kDead) responding |= 1u << member;
      if (status == LeaderStatus::kLeading || status == LeaderStatus::kDeposed) {
        leading |= 1u << member;
      }
    }
    State probing = state;
    probing.workers[static_cast<size_t>(number)].submission =
        next_steps({}, started_probing())[0].trace;
    return on_event(probing, number, probing, probed(responding, leading), transitions,
                    {"orchestrator", number, "has probed the members for", worker.order});
  }
  // Pc::kQuery: looks the order up by id at every running leader.
  bool known = false;
  for (int leader = 0; leader < scope_.terms; ++leader) {
    const auto found = executor_.find(state, leader, worker.order);
    if (!found) continue;
    known = true;
    State next = state;
    Worker& updated = next.workers[static_cast<size_t>(number)];
    updated.known = found->state;
    updated.known_index = static_cast<uint16_t>(found->index);
    on_event(state, number, next, queried(true, -1), transitions,
             {"orchestrator", number, "finds in the log", worker.order});
  }
  on_event(state, number, state, queried(false, -1), transitions,
           {"orchestrator", number, known ? "cannot query for" : "does not find", worker.order});
  // Member numbers and terms coincide in the model, so a higher member leads a later term.
  for (int later = worker.member + 1; later < members; ++later) {
    const bool leads = state.leaders[static_cast<size_t>(later)].status == LeaderStatus::kLeading;
    if (!leads || executor_.find(state, later, worker.order)) continue;
    on_event(state, number, state, queried(false, later), transitions,
             {"orchestrator", number, "resubmits to a later leader", worker.order});
  }
}

void Orchestrators::submit_transitions(const State& state, int number,
                                       TransitionSink& transitions) {
  const Worker& worker = state.workers[static_cast<size_t>(number)];
  const Leader& leader = state.leaders[static_cast<size_t>(worker.member)];
  if (leader.status == LeaderStatus::kNotElected) {
    int hint = -1;
    for (int other = 0; other < std::min(scope_.terms, 2); ++other) {
      if (state.leaders[static_cast<size_t>(other)].status == LeaderStatus::kLeading) hint = other;
    }
    on_event(state, number, state, responded(Submission::Outcome::kNotLeader, hint), transitions,
             {"orchestrator", number, "is redirected with", worker.order});
  } else if (leader.status != LeaderStatus::kDead) {
    State next = state;
    if (const auto submitted =
            executor_.submit(next, worker.member, worker.order, worker.accept_before)) {
      Worker& updated = next.workers[static_cast<size_t>(number)];
      updated.known = submitted->known;
      updated.known_index = submitted->index;
      on_event(state, number, next, responded(submit_outcome(submitted->verdict), -1), transitions,
               {"executor", worker.member, "processes the Submit of", worker.order});
    }
  }
  // The Submit gets no response. This is normal if the leader is dead or deposed, and a fault
  // otherwise.
  State next = state;
  add_late(next, worker);
  for (const SubmissionStep& successor : next_steps(worker.submission, no_response())) {
    State updated = next;
    on_step(updated, updated.workers[static_cast<size_t>(number)], successor);
    const Label label{"orchestrator", number, "receives no response to its Submit of",
                      worker.order};
    const bool leader_unavailable =
        leader.status == LeaderStatus::kDead || leader.status == LeaderStatus::kDeposed;
    // Each takeover sends a new accept_before, so only a bounded number may be late.
    if (!leader_unavailable || scope_.time_passes) {
      transitions.add_fault(updated, Fault::kLostSubmit, label);
      updated.late_submits = state.late_submits;
    }
    if (leader_unavailable) transitions.add(updated, label);
  }
}

// Records a sent Submit as late. It may arrive any number of times until its accept_before passes.
void Orchestrators::add_late(State& state, const Worker& worker) const {
  LateSubmit* free = nullptr;
  for (LateSubmit& late : state.late_submits) {
    if (late.order == worker.order && late.accept_before == worker.accept_before) return;
    const bool rejected = executor_.state_machine(state.log).time_ms() > late.accept_before;
    if (late.order < 0 || rejected) free = &late;
  }
  BOOKSTORE_CHECK(free != nullptr, "too many late Submits; increase kLateMax");
  *free = {worker.order, worker.accept_before};
}

void Orchestrators::late_submit_transitions(const State& state, TransitionSink& transitions) {
  for (const LateSubmit& late : state.late_submits) {
    if (late.order < 0) continue;
    for (int leader = 0; leader < scope_.terms; ++leader) {
      if (state.leaders[static_cast<size_t>(leader)].status != LeaderStatus::kLeading) continue;
      const auto& state_machine = executor_.state_machine(state.log);
      // The result would be KNOWN, and no entry would be appended.
      if (late.accept_before <= state_machine.accept_before_ms(order_id(late.order))) continue;
      State next = state;
      executor_.submit(next, leader, late.order, late.accept_before);
      transitions.add(next, {"executor", leader, "processes a late Submit of", late.order});
    }
  }
}

// Models resubmit_and_record(), which updates the row from the log. A checkout with a waiting
// client only responds; the projection updates its row (ADR 9).
void Orchestrators::record(State& state, Worker& worker) const {
  Row& row = state.rows[static_cast<size_t>(worker.order)];
  if (worker.key >= 0) return respond_accepted(state, worker);
  if (worker.known == orders::State::kAccepted) {
    if (row.state == orders::State::kSubmitting && row.attempt == worker.attempt) {
      set_row_state(state, worker.order, orders::State::kAccepted);
      row.index = worker.known_index;
    }
  } else {
    const auto projection =
        orders::classify_projection({row.state, row.index}, {worker.known, worker.known_index});
    if (projection == orders::Projection::kIllegal) {
      state.violated = "a projection found a row in an impossible state";
    }
    if (projection == orders::Projection::kApply) {
      row.state = worker.known;
      row.index = worker.known_index;
      row.aborting = false;
    }
  }
  respond(state, worker, row.response);
}

// Only mutants call this (docs/protocol.md S5).
void Orchestrators::reject(State& state, Worker& worker) const {
  Row& row = state.rows[static_cast<size_t>(worker.order)];
  if (row.state == orders::State::kSubmitting && row.attempt == worker.attempt) {
    row.state = orders::State::kRejected;
    row.reason = Reason::kNotSubmitted;
  }
  worker = {};
}

}  // namespace bookstore::models
