#include "order_executor/coordinator/two_phase_commit.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/backoff.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"

namespace bookstore::order_executor {
namespace {

// Returns true if payment has permanently declined the capture, so no money was or will be taken.
bool is_permanent_capture_failure(const ParticipantResult& result) {
  return result.state == ParticipantState::kVotedNo || result.reason == "capture_declined" ||
         result.reason == "amount_differs";
}

const char* name_of(Call call) {
  switch (call) {
    case Call::kPrepare:
      return "prepare";
    case Call::kCommit:
      return "commit";
    case Call::kAbort:
      break;
  }
  return "abort";
}

std::string reason_or(const ParticipantResult& result, std::string_view fallback) {
  return result.reason.empty() ? std::string(fallback) : result.reason;
}

}  // namespace

CoordinatorActions TwoPhaseCommit::step(const OrderStateMachine& state_machine,
                                        base::SteadyMs now_ms) {
  if (fenced_off_) return {};
  CoordinatorActions actions;
  sync_with(state_machine);
  begin(state_machine, now_ms, actions);
  // Serve the stages closest to completion first, because calls in flight are limited.
  for (const Stage stage : {Stage::kConsume, Stage::kCapture, Stage::kRelease, Stage::kVoid,
                            Stage::kAuthorise, Stage::kHold}) {
    dispatch_stage(stage, now_ms, actions);
  }
  retire(actions);
  std::move(proposals_.begin(), proposals_.end(), std::back_inserter(actions.proposals));
  proposals_.clear();
  actions.wake_at_ms = next_wake(state_machine, now_ms);
  return actions;
}

void TwoPhaseCommit::sync_with(const OrderStateMachine& state_machine) {
  std::erase_if(executions_,
                [&](const auto& item) { return !state_machine.executing().count(item.first); });
  for (const ids::OrderId& id : state_machine.executing()) {
    const Order& order = *state_machine.order(id);
    const auto [found, inserted] = executions_.try_emplace(id);
    Execution& execution = found->second;
    if (!inserted && execution.decision == order.decision) continue;
    execution.decision = order.decision;
    // A call of the previous stage may still be in flight. Its result is ignored because the stage
    // differs, and the participants' transition table makes the overlap harmless.
    if (const auto stage = first_stage(order)) {
      advance(execution, *stage);
    } else {
      propose(execution, Finish{id, ""});
    }
  }
}

std::optional<TwoPhaseCommit::Stage> TwoPhaseCommit::first_stage(const Order& order) {
  switch (order.decision) {
    case Decision::kNone:
      return Stage::kHold;
    case Decision::kCommit:
      return Stage::kCapture;
    case Decision::kAbort:
      break;
  }
  switch (order.abort_scope) {
    case AbortScope::kNone:
      return std::nullopt;
    case AbortScope::kInventory:
      return Stage::kRelease;
    case AbortScope::kBoth:
      return Stage::kVoid;
  }
  return Stage::kVoid;
}

BatchRequest TwoPhaseCommit::request_for(Stage stage) {
  switch (stage) {
    case Stage::kHold:
      return {Participant::kInventory, Call::kPrepare, {}};
    case Stage::kAuthorise:
      return {Participant::kPayment, Call::kPrepare, {}};
    case Stage::kCapture:
      return {Participant::kPayment, Call::kCommit, {}};
    case Stage::kConsume:
      return {Participant::kInventory, Call::kCommit, {}};
    case Stage::kVoid:
      return {Participant::kPayment, Call::kAbort, {}};
    case Stage::kRelease:
      return {Participant::kInventory, Call::kAbort, {}};
    case Stage::kProposed:
      break;
  }
  BOOKSTORE_CHECK(false, "an order in stage kProposed has no request");
}

void TwoPhaseCommit::begin(const OrderStateMachine& state_machine, base::SteadyMs now_ms,
                           CoordinatorActions& actions) {
  if (begin_proposed_ ||
      now_ms < std::max(call_states_[0].resume_at_ms, call_states_[1].resume_at_ms))
    return;
  // A new order would hold stock while it waits for a participant that may still be down. Begin
  // just one order as a probe, and only if no other order is executing.
  const bool any_paused = paused(Participant::kInventory) || paused(Participant::kPayment);
  if (any_paused && !executions_.empty()) return;
  auto ids = state_machine.next_to_begin(any_paused ? 1 : kBatchMax);
  if (ids.empty()) return;
  begin_proposed_ = true;
  actions.proposals.push_back(Begin{std::move(ids)});
}

void TwoPhaseCommit::dispatch_stage(Stage stage, base::SteadyMs now_ms,
                                    CoordinatorActions& actions) {
  BatchRequest request = request_for(stage);
  CallState& state = call_state(request.participant);
  const auto flush = [&] {
    if (request.ids.empty()) return;
    ++state.in_flight[static_cast<size_t>(request.call)];
    actions.requests.push_back(std::exchange(request, request_for(stage)));
  };
  for (auto& [id, execution] : executions_) {
    if (execution.stage != stage || execution.in_flight || execution.next_try_ms > now_ms) continue;
    if (!may_send(request, now_ms)) break;
    execution.in_flight = true;
    request.ids.push_back(id);
    if (request.ids.size() == kBatchMax) flush();
  }
  flush();
}

bool TwoPhaseCommit::may_send(const BatchRequest& request, base::SteadyMs now_ms) const {
  const CallState& state = call_state(request.participant);
  if (now_ms < state.resume_at_ms) return false;
  if (state.failures > 0) {
    size_t in_flight = 0;
    for (const size_t count : state.in_flight) in_flight += count;
    return in_flight == 0;
  }
  return state.in_flight[static_cast<size_t>(request.call)] <
         (request.participant == Participant::kInventory ? config_.inventory_calls_in_flight_max
                                                         : config_.payment_calls_in_flight_max);
}

void TwoPhaseCommit::retire(CoordinatorActions& actions) {
  Retire batch;
  const auto flush = [&] {
    if (!batch.orders.empty()) actions.proposals.push_back(std::exchange(batch, {}));
  };
  for (const auto& [id, accept_before_ms] : to_retire_) {
    batch.orders.push_back({id, accept_before_ms});
    if (batch.orders.size() == kBatchMax) flush();
  }
  flush();
  to_retire_.clear();
}

std::optional<base::SteadyMs> TwoPhaseCommit::next_wake(const OrderStateMachine& state_machine,
                                                        base::SteadyMs now_ms) const {
  std::optional<base::SteadyMs> wake_at_ms;
  const auto consider = [&](base::SteadyMs time_ms) {
    // An order that is due but was not sent is waiting for a call in flight and needs no timer.
    if (time_ms > now_ms) wake_at_ms = std::min(wake_at_ms.value_or(time_ms), time_ms);
  };
  for (const auto& [id, execution] : executions_) {
    if (execution.stage == Stage::kProposed || execution.in_flight) continue;
    consider(std::max(execution.next_try_ms,
                      call_state(request_for(execution.stage).participant).resume_at_ms));
  }
  if (state_machine.waiting() > 0) {
    consider(std::max(call_states_[0].resume_at_ms, call_states_[1].resume_at_ms));
  }
  return wake_at_ms;
}

void TwoPhaseCommit::on_applied(const Command& command) {
  if (std::holds_alternative<Begin>(command)) begin_proposed_ = false;
  // Resume and Fail restart the order's execution. Drop its state here, because sync_with() misses
  // an order that stopped and resumed executing between two steps.
  if (const auto* resume = std::get_if<Resume>(&command)) executions_.erase(resume->id);
  if (const auto* fail = std::get_if<Fail>(&command)) executions_.erase(fail->id);
}

void TwoPhaseCommit::on_results(const OrderStateMachine& state_machine, const BatchRequest& request,
                                const std::vector<ParticipantResult>& results,
                                base::SteadyMs now_ms) {
  CallState& state = call_state(request.participant);
  --state.in_flight[static_cast<size_t>(request.call)];
  state.failures = 0;
  state.resume_at_ms = 0;
  for (const ids::OrderId& id : request.ids) {
    const auto found = executions_.find(id);
    const Order* order = state_machine.order(id);
    if (found == executions_.end() || order == nullptr) continue;  // No longer executing.
    Execution& execution = found->second;
    execution.in_flight = false;
    if (execution.stage == Stage::kProposed || execution.decision != order->decision) continue;
    const BatchRequest expected = request_for(execution.stage);
    if (expected.participant != request.participant || expected.call != request.call) continue;
    const auto result =
        std::find_if(results.begin(), results.end(),
                     [&](const ParticipantResult& candidate) { return candidate.id == id; });
    if (result == results.end()) {
      schedule_retry(execution, now_ms);
    } else {
      on_result(*order, execution, *result, now_ms);
    }
  }
}

void TwoPhaseCommit::on_unavailable(const BatchRequest& request, base::SteadyMs now_ms) {
  CallState& state = call_state(request.participant);
  --state.in_flight[static_cast<size_t>(request.call)];
  state.resume_at_ms = now_ms + backoff_ms(state.failures++);
  for (const ids::OrderId& id : request.ids) {
    const auto found = executions_.find(id);
    if (found != executions_.end()) found->second.in_flight = false;
  }
}

void TwoPhaseCommit::on_projected(const std::vector<RetiredOrder>& orders) {
  for (const auto& [id, accept_before_ms] : orders) {
    base::WallMs& newest_ms = to_retire_[id];
    newest_ms = std::max(newest_ms, accept_before_ms);
  }
}

void TwoPhaseCommit::on_result(const Order& order, Execution& execution,
                               const ParticipantResult& result, base::SteadyMs now_ms) {
  if (result.state == ParticipantState::kStaleFence) {
    fenced_off_ = true;
    return;
  }
  switch (request_for(execution.stage).call) {
    case Call::kPrepare:
      return on_prepare(order, execution, result, now_ms);
    case Call::kCommit:
      return on_commit(order, execution, result, now_ms);
    case Call::kAbort:
      return on_abort(order, execution, result, now_ms);
  }
}

void TwoPhaseCommit::on_prepare(const Order& order, Execution& execution,
                                const ParticipantResult& result, base::SteadyMs now_ms) {
  const bool payment = execution.stage == Stage::kAuthorise;
  switch (result.state) {
    case ParticipantState::kCommitted:  // A replaced cluster decided COMMIT (docs/protocol.md D3).
    case ParticipantState::kPrepared:
      if (payment) return propose(execution, Decide{order.id, Decision::kCommit, {}, "", ""});
      return advance(execution, Stage::kAuthorise);
    case ParticipantState::kVotedNo:
      // A no vote is durable at the participant and reserves nothing there. Inventory is always
      // called first, so its no vote proves that no leader has called payment.
      if (payment) return decide_abort(order, execution, AbortScope::kInventory, result.reason);
      return decide_abort(order, execution, AbortScope::kNone, result.reason);
    case ParticipantState::kAborted:
      return decide_abort(order, execution, AbortScope::kBoth, reason_or(result, "aborted"));
    case ParticipantState::kPending:
      return schedule_retry(execution, now_ms);
    default:
      return mark_needs_attention(order, execution, AttentionKind::kProtocolViolation, result);
  }
}

void TwoPhaseCommit::on_commit(const Order& order, Execution& execution,
                               const ParticipantResult& result, base::SteadyMs now_ms) {
  const bool payment = execution.stage == Stage::kCapture;
  switch (result.state) {
    case ParticipantState::kCommitted:
      if (payment) return advance(execution, Stage::kConsume);
      return propose(execution, Finish{order.id, ""});
    case ParticipantState::kPending:
    case ParticipantState::kPrepared:
      return schedule_retry(execution, now_ms);
    default:
      return mark_needs_attention(order, execution,
                                  payment && is_permanent_capture_failure(result)
                                      ? AttentionKind::kCaptureDeclined
                                      : AttentionKind::kProtocolViolation,
                                  result);
  }
}

void TwoPhaseCommit::on_abort(const Order& order, Execution& execution,
                              const ParticipantResult& result, base::SteadyMs now_ms) {
  const bool payment = execution.stage == Stage::kVoid;
  switch (result.state) {
    case ParticipantState::kAborted:
    case ParticipantState::kVotedNo:
      if (payment) return advance(execution, Stage::kRelease);
      return propose(execution, Finish{order.id, ""});
    case ParticipantState::kPending:
    case ParticipantState::kPrepared:
      return schedule_retry(execution, now_ms);
    default:
      return mark_needs_attention(order, execution, AttentionKind::kProtocolViolation, result);
  }
}

void TwoPhaseCommit::advance(Execution& execution, Stage stage) {
  execution.stage = stage;
  execution.tries = 0;
  execution.next_try_ms = 0;
}

void TwoPhaseCommit::propose(Execution& execution, Command command) {
  execution.stage = Stage::kProposed;
  proposals_.push_back(std::move(command));
}

void TwoPhaseCommit::decide_abort(const Order& order, Execution& execution, AbortScope scope,
                                  std::string reason) {
  if (reason.empty()) reason = "voted_no";
  propose(execution, Decide{order.id, Decision::kAbort, scope, std::move(reason), ""});
}

void TwoPhaseCommit::mark_needs_attention(const Order& order, Execution& execution,
                                          AttentionKind kind, const ParticipantResult& result) {
  propose(execution,
          MarkNeedsAttention{order.id, kind,
                             absl::StrCat(name_of(request_for(execution.stage).participant), ": ",
                                          reason_or(result, "protocol_violation")),
                             ""});
}

void TwoPhaseCommit::schedule_retry(Execution& execution, base::SteadyMs now_ms) const {
  execution.next_try_ms = now_ms + backoff_ms(execution.tries++);
}

base::DurationMs TwoPhaseCommit::backoff_ms(uint32_t tries) const {
  return base::Backoff{config_.retry_min_ms, config_.retry_max_ms}.delay_ms(tries);
}

std::optional<Progress> TwoPhaseCommit::progress(const ids::OrderId& id,
                                                 base::SteadyMs now_ms) const {
  const auto found = executions_.find(id);
  if (found == executions_.end()) return std::nullopt;
  const Execution& execution = found->second;
  if (execution.stage == Stage::kProposed) return Progress{"the log", false, 0, 0};
  const BatchRequest next = request_for(execution.stage);
  const base::SteadyMs try_at_ms =
      std::max(execution.next_try_ms, call_state(next.participant).resume_at_ms);
  return Progress{absl::StrCat(name_of(next.participant), " ", name_of(next.call)),
                  execution.in_flight, execution.tries,
                  std::max<base::DurationMs>(0, try_at_ms - now_ms)};
}

std::string TwoPhaseCommit::fingerprint() const {
  base::ByteWriter out;
  out.u8(fenced_off_);
  out.u8(begin_proposed_);
  for (const auto& [id, execution] : executions_) {
    out.string(id.value);
    out.u8(static_cast<uint8_t>(execution.stage));
    out.u8(static_cast<uint8_t>(execution.decision));
    out.u8(execution.in_flight);
  }
  for (const CallState& state : call_states_) {
    for (const size_t count : state.in_flight) out.varint(count);
    out.u8(state.failures > 0);
  }
  for (const Command& command : proposals_) out.string(encode_entry({0, command}));
  for (const auto& [id, accept_before_ms] : to_retire_) {
    out.string(id.value);
    out.u64(static_cast<uint64_t>(accept_before_ms));
  }
  return out.take();
}

}  // namespace bookstore::order_executor
