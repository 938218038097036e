#include "payment/calls.h"

#include "payment/provider_steps.h"

namespace bookstore::payment {
namespace {

Circumstances circumstances_of(Ask ask, const OrderCall& order, const OrderRow& row,
                               const LockedRows& locked) {
  Circumstances circumstances{.facts = row.facts};
  if (row.state == State::kNone) {
    const auto card = locked.vault.find(order.token);
    const bool known = card != locked.vault.end() && card->second.order_id == order.order_id;
    if (ask == Ask::kPrepare && !known) circumstances.refusal = "unknown_token";
  } else if (ask == Ask::kPrepare && !row.token.empty()) {
    circumstances.same_payment = row.token == order.token && row.amount == order.amount;
  } else if (ask == Ask::kCommit) {
    circumstances.same_payment = row.amount == order.amount;
  }
  return circumstances;
}

// Applies the ledger outcomes and the request to `row`, records each state transition as a vector
// clock event and fills in `result`.
Decision move_on(Ask ask, const OrderCall& order, const LockedRows& locked, OrderRow& row,
                 causality::Recorder& recorder, OrderAnswer& answer) {
  const State before = row.state;
  const Decision decision = decide(before, ask, circumstances_of(ask, order, row, locked));
  if (decision.learned != before) recorder.local(name_of(decision.learned));
  if (decision.next != decision.learned) recorder.local(name_of(decision.next));
  row.state = decision.next;
  if (decision.next == State::kRefused && decision.learned != before) {
    row.reason = row.authorise_reason;
  } else if (decision.next == State::kRefused && before == State::kNone) {
    row.reason = decision.reason;
  }
  answer.answer = decision.answer;
  answer.reason = decision.answer == Answer::kRefused ? row.reason : std::string(decision.reason);
  return decision;
}

// Returns true if a newer leader has already called this service.
bool is_stale(uint64_t fence, const LockedRows& locked) {
  return fence < locked.highest_fence;
}

// Appends an intent for each provider step of `action`.
void intend(const std::string& order_id, Work work, const base::Money& amount, Writes& writes) {
  const auto add = [&](std::string_view step) {
    writes.intents.push_back({step_key(order_id, step), order_id, step, amount});
  };
  if (work == Work::kAuthorise) add(kAuthoriseStep);
  if (work == Work::kCapture) add(kCaptureStep);
  if (work == Work::kCancelAndVoid) add(kCancelStep);
  if (work == Work::kCancelAndVoid) add(kVoidStep);
}

}  // namespace

void take_fact(std::string_view step, Outcome outcome, std::string reason, OrderRow& row) {
  if (step == kAuthoriseStep) {
    row.facts.authorise = outcome;
    row.authorise_reason = std::move(reason);
  }
  if (step == kCaptureStep) row.facts.capture = outcome;
  if (step == kCancelStep) row.facts.cancel = outcome;
  if (step == kVoidStep) row.facts.void_ = outcome;
}

Begun begin_call(const std::string& host, Ask ask, uint64_t fence,
                 const std::vector<OrderCall>& orders, LockedRows& locked, Writes& writes) {
  const bool stale = is_stale(fence, locked);
  const std::string method(name_of(ask));
  Begun begun;
  for (size_t i = 0; i < orders.size(); ++i) {
    const OrderCall& order = orders[i];
    OrderAnswer& answer = begun.answers.emplace_back();
    answer.order_id = order.order_id;
    if (stale) {
      answer.answer = Answer::kStaleFence;
      continue;
    }
    OrderRow row = locked.orders[order.order_id];
    const State before = row.state;
    causality::Recorder recorder(host, row.clock);
    recorder.receive("recv " + method, order.clock);
    const Decision decision = move_on(ask, order, locked, row, recorder, answer);
    if (decision.next == State::kNone) continue;  // No row is created, so no events are recorded.

    if (decision.work == Work::kNone) recorder.send("send " + method + " reply");
    answer.clock = row.clock = recorder.clock();
    answer.events = recorder.events();
    if (before == State::kNone && ask == Ask::kPrepare) {
      row.token = order.token;
      row.amount = order.amount;
    }
    writes.rows.push_back({order.order_id, before, row});
    if (decision.work == Work::kNone) continue;
    intend(order.order_id, decision.work, row.amount, writes);
    const bool asked_before = decision.next == before;
    begun.tasks.push_back(
        {i, decision.work, asked_before, locked.vault[row.token].provider_token, row.amount});
  }
  return begun;
}

void finish_call(const std::string& host, Ask ask, uint64_t fence,
                 const std::vector<OrderCall>& orders, const std::vector<Task>& tasks,
                 LockedRows& locked, Writes& writes, std::vector<OrderAnswer>& answers) {
  const bool stale = is_stale(fence, locked);
  const std::string method(name_of(ask));
  for (const Task& task : tasks) {
    const OrderCall& order = orders[task.index];
    OrderAnswer& answer = answers[task.index];
    if (stale) {
      answer.answer = Answer::kStaleFence;  // A new leader took over during the provider call.
      continue;
    }
    OrderRow& row = locked.orders[order.order_id];
    const State before = row.state;
    causality::Recorder recorder(host, row.clock);
    move_on(ask, order, locked, row, recorder, answer);
    answer.clock = row.clock = recorder.send("send " + method + " reply");
    for (const auto& event : recorder.events()) answer.events.push_back(event);
    writes.rows.push_back({order.order_id, before, row});
  }
}

}  // namespace bookstore::payment
