#include "tests/models/participants.h"

#include "base/check.h"
#include "inventory/stock.h"
#include "payment/intents/intent_calls.h"

namespace bookstore::models {
namespace {

using order_executor::Participant;
using order_executor::ParticipantState;
using payment::Outcome;

constexpr std::array kJobWork = {payment::ProviderAction::kCapture,
                                 payment::ProviderAction::kCancelAndVoid};
constexpr std::array kCallNames = {"capture", "cancel", "read"};
constexpr std::array kIntentNames = {"", "held", "declined", "captured", "canceled", "400", "402"};

void start_job(PaymentRow& row, payment::ProviderAction action, bool is_retry) {
  if (action == payment::ProviderAction::kNone) return;
  Job& job = row.jobs[action == kJobWork[0] ? 0 : 1];
  if (!job.active) job = {.active = true, .is_retry = is_retry};
}

payment::StepOutcomes facts_of(const PaymentRow& row) {
  return {static_cast<Outcome>(row.facts[0]), static_cast<Outcome>(row.facts[1]),
          static_cast<Outcome>(row.facts[2]), static_cast<Outcome>(row.facts[3])};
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

void Participants::payment_call(State& state, int leader, CallSlot& slot, bool first) const {
  const auto operation = static_cast<payment::Phase>(slot.call);
  for (int order = 0; order < kOrdersMax; ++order) {
    if ((slot.orders & (1u << order)) == 0) continue;
    PaymentRow& row = state.payment.rows[static_cast<size_t>(order)];
    const payment::State before = row.state;
    payment::Decision decision = payment::decide(before, operation, {.outcomes = facts_of(row)});
    row.state = decision.next;
    if (scope_.mutant == Mutant::kCommitBeforeCapture &&
        decision.action == payment::ProviderAction::kCapture) {
      decision.code = payment::ResultCode::kCommitted;
    }
    const uint8_t reason = decision.reason.empty() ? 0 : reasons_.number(decision.reason);
    set_result(slot, order, state_of(decision.code), reason);
    if (!first || decision.next == payment::State::kNone) continue;
    row.fence = fence_of(scope_, leader);
    start_job(row, decision.action, decision.next == before);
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
  constexpr unsigned kWrites = (1u << static_cast<int>(ProviderCall::kRead)) - 1;
  return is_open(ledger.intent) ? ledger.late & kWrites : 0;
}

std::vector<Participants::ProviderResult> Participants::execute(Intent before,
                                                                ProviderCall call) const {
  using enum Intent;
  if (call == ProviderCall::kRead) return {{before, before}};
  if (call == ProviderCall::kCancel && is_open(before)) return {{kCanceled, kCanceled}};
  if (before != kHeld) return {{before, kHttp400}};
  if (scope_.capture_declines) return {{kCaptured, kCaptured}, {before, kHttp402}};
  return {{kCaptured, kCaptured}};
}

void Participants::add_unfenced_transitions(const State& state, TransitionSink& transitions) const {
  for (int order = 0; order < scope_.orders; ++order) {
    const auto at = static_cast<size_t>(order);
    const orders::State status = state.rows[at].state;
    const payment::State before = state.payment.rows[at].state;
    const auto authorise = [&](payment::State to, Intent intent, const char* label) {
      State next = state;
      next.payment.rows[at].state = to;
      next.provider[at].intent = intent;
      transitions.add(next, {"provider", -1, label, order});
    };
    // A call that began in time may also end after the order was abandoned.
    const bool awaited =
        status == orders::State::kAwaitingPayment || state.rows[at].reason == Reason::kDeclined;
    if (awaited && before == payment::State::kNone) {
      authorise(payment::State::kPrepared, Intent::kHeld, "authorises");
      if (scope_.card == Card::kAny)
        authorise(payment::State::kPreparing, Intent::kDeclined, "declines");
    }
    const bool unsold = orders::terminal(status) && status != orders::State::kCompleted;
    if (!unsold || !payment::should_sweep(before, payment::OrderStatus::kEndedUnsold)) continue;
    State next = state;
    PaymentRow& row = next.payment.rows[at];
    const auto decision =
        payment::decide(before, payment::Phase::kAbort, {.outcomes = facts_of(row)});
    row.state = decision.next;
    start_job(row, decision.action, decision.next == before);
    transitions.add(next, {"payment", -1, "sweeps", order});
  }
}

// Completes a job. Its results never overwrite an earlier result.
void Participants::complete_job(PaymentRow& row, int work, const JobStatus& job_status) const {
  row.jobs[static_cast<size_t>(work)] = {};
  for (const StepFact& fact : job_status.facts) {
    uint8_t& stored = row.facts[static_cast<size_t>(fact.step)];
    if (stored == static_cast<uint8_t>(Outcome::kUnknown)) {
      stored = static_cast<uint8_t>(fact.outcome);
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
    transitions.add_fault(next, Fault::kPaymentCrash, {"payment", -1, "crashes, restarts"});
  }
}

void Participants::job_transitions(const State& state, int order, int work,
                                   TransitionSink& transitions) const {
  const auto at = static_cast<size_t>(order);
  const auto kind = kJobWork[static_cast<size_t>(work)];
  const Job& job = state.payment.rows[at].jobs[static_cast<size_t>(work)];
  if (!job.active) return;
  const JobStatus& status = replay_job(kind, job);
  if (!status.next_call) {
    State next = state;
    complete_job(next.payment.rows[at], work, status);
    transitions.add(next, {"payment", -1, "records the provider's results for", order,
                           status.facts.empty() ? "none" : ""});
    return;
  }
  const auto record_response = [&](State& next, Intent result) {
    Job& updated_job = next.payment.rows[at].jobs[static_cast<size_t>(work)];
    updated_job.responses[updated_job.count++] = result;
  };
  for (const ProviderResult& executed : execute(state.provider[at].intent, *status.next_call)) {
    State next = state;
    next.provider[at].intent = executed.after;
    record_response(next, executed.response);
    transitions.add(next, {"provider", -1, kCallNames[static_cast<size_t>(*status.next_call)],
                           order, kIntentNames[static_cast<size_t>(executed.response)]});
  }
  State next = state;
  if (*status.next_call < ProviderCall::kRead) {
    next.provider[at].late |= static_cast<uint8_t>(1u << static_cast<int>(*status.next_call));
  }
  record_response(next, Intent::kTimeout);
  transitions.add_fault(
      next, Fault::kProviderTimeout,
      {"provider", -1, "times out on", order, kCallNames[static_cast<size_t>(*status.next_call)]});
}

void Participants::late_transitions(const State& state, int order,
                                    TransitionSink& transitions) const {
  const ProviderOrder& ledger = state.provider[static_cast<size_t>(order)];
  for (int call = 0; call < kJobKinds; ++call) {
    if ((late_effects(ledger) & (1u << call)) == 0) continue;
    const auto kind = static_cast<ProviderCall>(call);
    for (const ProviderResult& executed : execute(ledger.intent, kind)) {
      State next = state;
      next.provider[static_cast<size_t>(order)].intent = executed.after;
      transitions.add(next, {"provider", -1, kCallNames[static_cast<size_t>(call)], order, "late"});
    }
  }
}

}  // namespace bookstore::models
