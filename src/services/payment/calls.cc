#include "payment/calls.h"

namespace bookstore::payment {
namespace {

DecisionContext context_of(Phase phase, const OrderCall& order, const OrderRow& row) {
  DecisionContext context{.outcomes = row.outcomes};
  if (phase == Phase::kPrepare && !row.token.empty()) {
    context.same_payment = row.token == order.token && row.amount == order.amount;
  } else if (phase == Phase::kCommit) {
    context.same_payment = row.amount == order.amount;
  }
  return context;
}

// Applies the ledger outcomes and the request to `row`, records each state transition as a vector
// clock event and fills in `result`.
Decision advance_order(Phase phase, const OrderCall& order, OrderRow& row,
                       causality::Recorder& recorder, OrderResult& result) {
  const State before = row.state;
  const Decision decision = decide(before, phase, context_of(phase, order, row));
  if (decision.resolved != before) recorder.local(name_of(decision.resolved));
  if (decision.next != decision.resolved) recorder.local(name_of(decision.next));
  row.state = decision.next;
  if (decision.next == State::kVotedNo && before == State::kNone) row.reason = decision.reason;
  result.code = decision.code;
  result.reason = decision.code == ResultCode::kVotedNo ? row.reason : std::string(decision.reason);
  return decision;
}

// Returns true if a newer leader has already called this service, or the caller is in another
// cluster.
bool is_stale(uint64_t fence, const LockedRows& locked) {
  return locked.foreign_cluster || fence < locked.highest_fence;
}

}  // namespace

std::string step_key(const std::string& order_id, std::string_view step) {
  return order_id + ":" + std::string(step);
}

StepKeys step_keys(const std::string& order_id) {
  return {step_key(order_id, kAuthoriseStep), step_key(order_id, kCaptureStep),
          step_key(order_id, kCancelStep), step_key(order_id, kVoidStep)};
}

void add_ledger_entries(const std::string& order_id, ProviderAction action,
                        const money::Money& amount, Writes& writes) {
  const auto add = [&](std::string_view step) {
    writes.ledger_entries.push_back({step_key(order_id, step), order_id, step, amount});
  };
  if (action == ProviderAction::kAuthorise) add(kAuthoriseStep);
  if (action == ProviderAction::kCapture) add(kCaptureStep);
  if (action == ProviderAction::kCancelAndVoid) add(kCancelStep);
  if (action == ProviderAction::kCancelAndVoid) add(kVoidStep);
}

ProviderTask task_for(const OrderRow& row, ProviderAction action, bool is_retry) {
  return {.action = action,
          .is_retry = is_retry,
          .amount = row.amount,
          .provider = row.provider,
          .payment_method_id = row.payment_method_id,
          .intent_id = row.intent_id,
          .held = row.outcomes.authorise == Outcome::kApproved};
}

void set_step_outcome(std::string_view step, Outcome outcome, OrderRow& row) {
  if (step == kAuthoriseStep) row.outcomes.authorise = outcome;
  if (step == kCaptureStep) row.outcomes.capture = outcome;
  if (step == kCancelStep) {
    row.outcomes.cancel = outcome;
    row.cancel_begun = true;
  }
  if (step == kVoidStep) row.outcomes.void_ = outcome;
}

BeginResult begin_call(const std::string& host, Phase phase, uint64_t fence,
                       const std::vector<OrderCall>& orders, LockedRows& locked, Writes& writes) {
  const bool stale = is_stale(fence, locked);
  const std::string method(name_of(phase));
  BeginResult begin_result;
  for (size_t i = 0; i < orders.size(); ++i) {
    const OrderCall& order = orders[i];
    OrderResult& result = begin_result.results.emplace_back();
    result.order_id = order.order_id;
    if (stale) {
      result.code = ResultCode::kStaleFence;
      continue;
    }
    if (locked.damaged.contains(order.order_id)) {
      result.code = ResultCode::kPending;
      continue;
    }
    OrderRow row = locked.orders[order.order_id];
    const State before = row.state;
    causality::Recorder recorder(host, row.clock);
    recorder.receive("recv " + method, order.clock);
    const Decision decision = advance_order(phase, order, row, recorder, result);
    if (decision.next == State::kNone) continue;  // No row is created, so no events are recorded.

    if (decision.action == ProviderAction::kNone) recorder.send("send " + method + " reply");
    result.clock = row.clock = recorder.clock();
    result.events = recorder.events();
    if (before == State::kNone) row.provider = locked.provider;
    if (before == State::kNone && phase == Phase::kPrepare) {
      row.token = order.token;
      row.amount = order.amount;
    }
    writes.rows.push_back({order.order_id, before, row});
    if (decision.action == ProviderAction::kNone) continue;
    add_ledger_entries(order.order_id, decision.action, row.amount, writes);
    ProviderTask& task = begin_result.tasks.emplace_back(
        task_for(row, decision.action, /*is_retry=*/decision.next == before));
    task.index = i;
  }
  return begin_result;
}

void finish_call(const std::string& host, Phase phase, uint64_t fence,
                 const std::vector<OrderCall>& orders, const std::vector<ProviderTask>& tasks,
                 LockedRows& locked, Writes& writes, std::vector<OrderResult>& results) {
  const bool stale = is_stale(fence, locked);
  const std::string method(name_of(phase));
  for (const ProviderTask& task : tasks) {
    const OrderCall& order = orders[task.index];
    OrderResult& result = results[task.index];
    if (stale) {
      result.code = ResultCode::kStaleFence;  // A new leader took over during the provider call.
      continue;
    }
    if (locked.damaged.contains(order.order_id)) {
      result.code = ResultCode::kPending;
      continue;
    }
    OrderRow& row = locked.orders[order.order_id];
    const State before = row.state;
    causality::Recorder recorder(host, row.clock);
    advance_order(phase, order, row, recorder, result);
    result.clock = row.clock = recorder.send("send " + method + " reply");
    for (const auto& event : recorder.events()) result.events.push_back(event);
    writes.rows.push_back({order.order_id, before, row});
  }
}

}  // namespace bookstore::payment
