#include "tests/models/participants.h"

#include "base/check.h"
#include "inventory/stock.h"

namespace bookstore::models {
namespace {

using order_executor::Call;
using order_executor::Participant;
using order_executor::ParticipantState;
using payment::Outcome;

constexpr std::array kJobWork = {payment::ProviderAction::kAuthorise,
                                 payment::ProviderAction::kCapture,
                                 payment::ProviderAction::kCancelAndVoid};
constexpr std::array kCallNames = {"authorise",
                                   "capture",
                                   "cancel the key of",
                                   "void",
                                   "look up the authorisation of",
                                   "look up the capture of"};

int work_number(payment::ProviderAction work) {
  return static_cast<int>(work) - static_cast<int>(payment::ProviderAction::kAuthorise);
}

payment::StepOutcomes facts_of(const PaymentRow& row) {
  return {static_cast<Outcome>(row.facts[0]), static_cast<Outcome>(row.facts[1]),
          static_cast<Outcome>(row.facts[2]), static_cast<Outcome>(row.facts[3])};
}

uint8_t bit(Step step) {
  return static_cast<uint8_t>(1u << static_cast<int>(step));
}

// Returns the steps whose ledger rows are committed before the provider is called, as a bit mask.
uint8_t intents_of(payment::ProviderAction work) {
  if (work == payment::ProviderAction::kAuthorise) return bit(Step::kAuthorise);
  if (work == payment::ProviderAction::kCapture) return bit(Step::kCapture);
  return static_cast<uint8_t>(bit(Step::kCancel) | bit(Step::kVoid));
}

Outcome outcome_of(Effect effect) {
  if (effect == Effect::kNothing) return Outcome::kUnknown;
  return effect == Effect::kApproved ? Outcome::kApproved : Outcome::kDeclined;
}

// Returns true if the call can still change the provider's ledger.
bool can_take_effect(const ProviderOrder& ledger, ProviderCall call) {
  switch (call) {
    case ProviderCall::kAuthorise:
      return ledger.authorised[0] == Effect::kNothing && !ledger.closed[0];
    case ProviderCall::kCapture:
      return ledger.captured == Effect::kNothing;
    case ProviderCall::kCancel:
      return !ledger.closed[0];
    case ProviderCall::kVoid:
      return ledger.voided == Effect::kNothing;
    default:
      return false;
  }
}

}  // namespace

ParticipantState state_of(participant::ResultCode result) {
  switch (result) {
    case participant::ResultCode::kPrepared:
      return ParticipantState::kPrepared;
    case participant::ResultCode::kVotedNo:
      return ParticipantState::kVotedNo;
    case participant::ResultCode::kCommitted:
      return ParticipantState::kCommitted;
    case participant::ResultCode::kAborted:
      return ParticipantState::kAborted;
    case participant::ResultCode::kStaleFence:
      return ParticipantState::kStaleFence;
    case participant::ResultCode::kProtocolViolation:
      return ParticipantState::kProtocolViolation;
    case participant::ResultCode::kPending:
      return ParticipantState::kPending;
  }
  BOOKSTORE_CHECK(false, "unknown participant result");
}

bool Participants::is_stale(const State& state, int leader, const CallSlot& slot) const {
  if (scope_.mutant == Mutant::kNoFence) return false;
  if (leader < state.first_leader && scope_.mutant != Mutant::kOldClusterNotFenced) return true;
  const uint8_t fence = fence_of(scope_, leader);
  const bool inventory = slot.participant == static_cast<uint8_t>(Participant::kInventory);
  if (fence < (inventory ? state.inventory.fence : state.payment.fence)) return true;
  for (size_t order = 0; order < kOrdersMax; ++order) {
    if ((slot.orders & (1u << order)) == 0) continue;
    const uint8_t stored =
        inventory ? state.inventory.fences[order] : state.payment.rows[order].fence;
    if (fence < stored) return true;
  }
  return false;
}

// Raises the fence and checks that no call from an older leader is accepted after a newer one.
void Participants::accept_fence(State& state, int leader, CallSlot& slot) const {
  const bool inventory = slot.participant == static_cast<uint8_t>(Participant::kInventory);
  uint8_t& fence = inventory ? state.inventory.fence : state.payment.fence;
  uint8_t& newest = inventory ? state.inventory.newest_leader : state.payment.newest_leader;
  fence = std::max(fence, fence_of(scope_, leader));
  if (leader < newest) state.violated = "a participant accepted a call from a deposed leader";
  newest = std::max(newest, static_cast<uint8_t>(leader));
}

void Participants::set_result(CallSlot& slot, int order, ParticipantState participant_state,
                              uint8_t reason) const {
  slot.results[static_cast<size_t>(order)] = static_cast<uint8_t>(participant_state);
  slot.reasons[static_cast<size_t>(order)] = reason;
}

void Participants::deliver(State& state, int leader, CallSlot& slot) const {
  slot.status = SlotStatus::kResponded;
  if (is_stale(state, leader, slot)) {
    for (int order = 0; order < kOrdersMax; ++order) {
      if (slot.orders & (1u << order)) set_result(slot, order, ParticipantState::kStaleFence, 0);
    }
    return;
  }
  accept_fence(state, leader, slot);
  if (slot.participant == static_cast<uint8_t>(Participant::kInventory)) {
    inventory_call(state, leader, slot);
  } else {
    payment_call(state, leader, slot, true);
  }
}

void Participants::finish(State& state, int leader, CallSlot& slot) const {
  slot.status = SlotStatus::kResponded;
  if (is_stale(state, leader, slot)) {
    for (int order = 0; order < kOrdersMax; ++order) {
      if (slot.orders & (1u << order)) set_result(slot, order, ParticipantState::kStaleFence, 0);
    }
    return;
  }
  accept_fence(state, leader, slot);
  payment_call(state, leader, slot, false);
  slot.status = SlotStatus::kResponded;
}

void Participants::inventory_call(State& state, int leader, CallSlot& slot) const {
  Inventory& inventory = state.inventory;
  const int64_t spare = scope_.mutant == Mutant::kOversell ? 10 : 0;
  inventory::Stock stock;
  stock.add("book", scope_.stock - inventory.held - inventory.sold + spare);
  const std::array<inventory::Line, 1> lines = {inventory::Line{"book", 1}};
  for (int order = 0; order < kOrdersMax; ++order) {
    if ((slot.orders & (1u << order)) == 0) continue;
    const auto at = static_cast<size_t>(order);
    const auto operation = static_cast<inventory::Phase>(slot.call);
    inventory::State before = inventory.rows[at];
    if (scope_.mutant == Mutant::kPrepareAfterAbort && operation == inventory::Phase::kPrepare &&
        before == inventory::State::kAborted) {
      before = inventory::State::kNone;
    }
    const bool fresh = before == inventory::State::kNone;
    const auto decision = inventory::decide(before, operation, fresh ? stock.shortage(lines) : "");
    stock.apply(decision.effect, lines);
    if (decision.next == inventory::State::kVotedNo && fresh) {
      inventory.reasons[at] = reasons_.number(decision.reason);
    }
    set_result(slot, order, state_of(decision.code),
               decision.reason.empty() ? inventory.reasons[at] : reasons_.number(decision.reason));
    if (scope_.mutant == Mutant::kAbortLeavesNoRow && fresh &&
        operation == inventory::Phase::kAbort) {
      continue;
    }
    inventory.rows[at] = decision.next;
    if (decision.next != inventory::State::kNone) {
      inventory.fences[at] = fence_of(scope_, leader);
    }
  }
  for (const auto& [book, delta] : stock.deltas()) {
    inventory.held = static_cast<int8_t>(inventory.held + delta.held);
    inventory.sold = static_cast<int8_t>(inventory.sold + delta.sold);
  }
}

void Participants::apply_facts(PaymentRow& row) const {
  const payment::State learned = payment::apply_outcomes(row.state, facts_of(row));
  if (learned == payment::State::kVotedNo && row.state != learned) {
    row.reason = reasons_.number("card_declined");
  }
  row.state = learned;
}

void Participants::payment_call(State& state, int leader, CallSlot& slot, bool first) const {
  const auto operation = static_cast<payment::Phase>(slot.call);
  for (int order = 0; order < kOrdersMax; ++order) {
    if ((slot.orders & (1u << order)) == 0) continue;
    PaymentRow& row = state.payment.rows[static_cast<size_t>(order)];
    const payment::State before = row.state;
    payment::State from = before;
    if (scope_.mutant == Mutant::kPrepareAfterAbort && operation == payment::Phase::kPrepare &&
        payment::apply_outcomes(from, facts_of(row)) == payment::State::kAborted) {
      from = payment::State::kNone;
    }
    payment::Decision decision = payment::decide(
        from, operation, {.rejection = {}, .same_payment = true, .outcomes = facts_of(row)});
    if (decision.resolved == payment::State::kVotedNo && before != decision.resolved) {
      row.reason = reasons_.number("card_declined");
    }
    row.state = first ? decision.resolved : decision.next;
    if (scope_.mutant == Mutant::kCommitBeforeCapture &&
        decision.action == payment::ProviderAction::kCapture) {
      decision.code = payment::ResultCode::kCommitted;
    }
    uint8_t reason = decision.reason.empty() ? 0 : reasons_.number(decision.reason);
    if (decision.code == payment::ResultCode::kVotedNo) reason = row.reason;
    set_result(slot, order, state_of(decision.code), reason);
    if (!first || decision.next == payment::State::kNone) continue;
    const bool skips_write =
        (scope_.mutant == Mutant::kAbortLeavesNoRow && operation == payment::Phase::kAbort &&
         from == payment::State::kNone) ||
        (scope_.mutant == Mutant::kNoIntent &&
         decision.action == payment::ProviderAction::kAuthorise);
    if (!skips_write) row.state = decision.next;
    row.fence = fence_of(scope_, leader);
    if (decision.action == payment::ProviderAction::kNone) continue;
    row.intents |= intents_of(decision.action);
    Job& job = row.jobs[static_cast<size_t>(work_number(decision.action))];
    if (!job.active) job = {.active = true, .is_retry = decision.next == before};
    if (decision.code == payment::ResultCode::kPending) slot.status = SlotStatus::kWaiting;
  }
}

bool Participants::job_active(const State& state, unsigned orders) {
  for (size_t order = 0; order < kOrdersMax; ++order) {
    if ((orders & (1u << order)) == 0) continue;
    for (const Job& job : state.payment.rows[order].jobs) {
      if (job.active) return true;
    }
  }
  return false;
}

uint8_t Participants::late_effects(const ProviderOrder& ledger) {
  uint8_t effects = 0;
  for (int call = 0; call < 4; ++call) {
    const unsigned bit = 1u << call;
    if ((ledger.late & bit) != 0 && can_take_effect(ledger, static_cast<ProviderCall>(call))) {
      effects |= static_cast<uint8_t>(bit);
    }
  }
  return effects;
}

std::vector<Participants::ProviderResult> Participants::execute(const ProviderOrder& before,
                                                                ProviderCall call, int key) const {
  const auto at = static_cast<size_t>(key);
  const auto with = [&](Effect ProviderOrder::*field, bool may_approve, bool may_decline) {
    std::vector<ProviderResult> all;
    for (const Effect effect : {Effect::kApproved, Effect::kDeclined}) {
      if (!(effect == Effect::kApproved ? may_approve : may_decline)) continue;
      ProviderOrder after = before;
      after.*field = effect;
      all.push_back({after, outcome_of(effect)});
    }
    return all;
  };
  const bool approved =
      before.authorised[0] == Effect::kApproved || before.authorised[1] == Effect::kApproved;
  switch (call) {
    case ProviderCall::kAuthorise: {
      if (before.closed[at]) return {{before, Outcome::kClosed}};
      if (before.authorised[at] != Effect::kNothing) {
        return {{before, outcome_of(before.authorised[at])}};
      }
      std::vector<ProviderResult> all;
      for (const Effect effect : {Effect::kApproved, Effect::kDeclined}) {
        if (scope_.card == Card::kGood && effect == Effect::kDeclined) continue;
        if (scope_.card == Card::kDeclined && effect == Effect::kApproved) continue;
        ProviderOrder after = before;
        after.authorised[at] = effect;
        all.push_back({after, outcome_of(effect)});
      }
      return all;
    }
    case ProviderCall::kCapture: {
      if (before.captured != Effect::kNothing) return {{before, outcome_of(before.captured)}};
      const bool open = approved && !before.closed[0] && before.voided != Effect::kApproved;
      return with(&ProviderOrder::captured, open, !open || scope_.capture_declines);
    }
    case ProviderCall::kCancel: {
      ProviderOrder after = before;
      if (scope_.mutant != Mutant::kAbortWithoutClosing) after.closed = {true, true};
      const Outcome known = outcome_of(before.authorised[0]);
      return {{after, known == Outcome::kUnknown ? Outcome::kClosed : known}};
    }
    case ProviderCall::kVoid: {
      if (before.voided != Effect::kNothing) return {{before, outcome_of(before.voided)}};
      const bool open = approved && before.captured != Effect::kApproved;
      return with(&ProviderOrder::voided, open, !open);
    }
    case ProviderCall::kLookupAuthorise: {
      const Outcome known = outcome_of(before.authorised[0]);
      const bool closed = known == Outcome::kUnknown && before.closed[0];
      return {{before, closed ? Outcome::kClosed : known}};
    }
    case ProviderCall::kLookupCapture:
      return {{before, outcome_of(before.captured)}};
  }
  BOOKSTORE_CHECK(false, "unknown provider call");
}

// Completes a job. Its results are stored only in ledger rows that were written before the call,
// and never overwrite an earlier result.
void Participants::complete_job(PaymentRow& row, int work, const JobStatus& job_status) const {
  row.jobs[static_cast<size_t>(work)] = {};
  for (const StepFact& fact : job_status.facts) {
    if (fact.outcome == Outcome::kUnknown || (row.intents & bit(fact.step)) == 0) continue;
    uint8_t& stored = row.facts[static_cast<size_t>(fact.step)];
    if (stored == static_cast<uint8_t>(Outcome::kUnknown)) {
      stored = static_cast<uint8_t>(fact.outcome);
    }
    if (scope_.mutant == Mutant::kNoIntent && row.state == payment::State::kNone) {
      row.state = payment::State::kPreparing;
      apply_facts(row);
    }
  }
}

void Participants::add_transitions(const State& state, TransitionSink& transitions) const {
  bool any_job = false;
  for (int order = 0; order < kOrdersMax; ++order) {
    for (int work = 0; work < kJobKinds; ++work) job_transitions(state, order, work, transitions);
    late_transitions(state, order, transitions);
    any_job = any_job || job_active(state, 1u << order);
  }
  if ((any_job || scope_.mutant == Mutant::kFenceLostOnRestart) &&
      transitions.allows(state, Fault::kPaymentCrash)) {
    State next = state;
    for (int order = 0; order < kOrdersMax; ++order) {
      auto& row = next.payment.rows[static_cast<size_t>(order)];
      for (int work = 0; work < kJobKinds; ++work) {
        Job& job = row.jobs[static_cast<size_t>(work)];
        if (!job.active) continue;
        const JobStatus& status = replay_job(kJobWork[static_cast<size_t>(work)], job);
        if (status.next_call) {
          next.provider[static_cast<size_t>(order)].late |=
              static_cast<uint8_t>(1u << static_cast<int>(*status.next_call));
        }
        job = {};
      }
    }
    if (scope_.mutant == Mutant::kFenceLostOnRestart) next.payment.fence = 0;
    transitions.add_fault(std::move(next), Fault::kPaymentCrash,
                          {"payment", -1, "crashes, restarts"});
  }
}

void Participants::job_transitions(const State& state, int order, int work,
                                   TransitionSink& transitions) const {
  const auto at = static_cast<size_t>(order);
  const auto kind = kJobWork[static_cast<size_t>(work)];
  const Job& job = state.payment.rows[at].jobs[static_cast<size_t>(work)];
  if (!job.active) return;
  const bool new_key = scope_.mutant == Mutant::kNewProviderKey && job.is_retry &&
                       kind == payment::ProviderAction::kAuthorise;
  Job replayed_job = job;
  if (new_key) replayed_job.is_retry = false;
  const JobStatus& status = replay_job(kind, replayed_job);
  if (!status.next_call) {
    State next = state;
    complete_job(next.payment.rows[at], work, status);
    transitions.add(std::move(next), {"payment", -1, "records the provider's results for", order,
                                      status.facts.empty() ? "none" : ""});
    return;
  }
  const auto record_response = [&](State& next, uint8_t result) {
    Job& updated_job = next.payment.rows[at].jobs[static_cast<size_t>(work)];
    updated_job.responses[updated_job.count++] = result;
  };
  for (const ProviderResult& executed :
       execute(state.provider[at], *status.next_call, new_key ? 1 : 0)) {
    State next = state;
    next.provider[at] = executed.after;
    record_response(next, static_cast<uint8_t>(executed.outcome));
    transitions.add(std::move(next),
                    {"provider", -1, kCallNames[static_cast<size_t>(*status.next_call)], order,
                     payment::name_of(executed.outcome).data()});
  }
  State next = state;
  if (*status.next_call < ProviderCall::kLookupAuthorise) {
    next.provider[at].late |= static_cast<uint8_t>(1u << static_cast<int>(*status.next_call));
  }
  record_response(next, kNoResponse);
  transitions.add_fault(
      std::move(next), Fault::kProviderTimeout,
      {"provider", -1, "times out on", order, kCallNames[static_cast<size_t>(*status.next_call)]});
}

void Participants::late_transitions(const State& state, int order,
                                    TransitionSink& transitions) const {
  const ProviderOrder& ledger = state.provider[static_cast<size_t>(order)];
  for (int call = 0; call < 4; ++call) {
    if ((ledger.late & (1u << call)) == 0) continue;
    const auto kind = static_cast<ProviderCall>(call);
    if (!can_take_effect(ledger, kind)) continue;
    for (const ProviderResult& executed : execute(ledger, kind, 0)) {
      State next = state;
      next.provider[static_cast<size_t>(order)] = executed.after;
      transitions.add(std::move(next),
                      {"provider", -1, kCallNames[static_cast<size_t>(call)], order, "late"});
    }
  }
}

}  // namespace bookstore::models
