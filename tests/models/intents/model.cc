#include "tests/models/intents/model.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "orders/key_decision.h"
#include "orders/payment/payment_decision.h"
#include "payment/intents/intent_steps.h"
#include "tests/models/intents/provider.h"

namespace bookstore::models::intents {
namespace {

using OrderState = orders::State;
using RowState = payment::State;
using order_executor::AttentionKind;
using order_executor::Decision;

constexpr std::array kCallNames = {"", "Prepare", "Commit", "Abort", "Authorise", "the sweep"};
constexpr std::array kRequestNames = {"create", "confirm", "capture", "cancel", "read"};

RowState row_state(const State& state) {
  return static_cast<RowState>(state.row.state);
}

std::string describe(const State& state) {
  return absl::StrCat(" (order ", std::string(orders::to_text(state.order)), ", payment ",
                      std::string(payment::name_of(row_state(state))), ")");
}

std::string describe(const ProviderStep& step) {
  if (step.response.kind != Response::kOk) return step.label;
  return absl::StrCat(step.label, ": intent ", step.response.intent, " ",
                      name_of(step.response.status));
}

orders::Authorisation authorisation_of(payment::AuthorisationStatus status) {
  switch (status) {
    case payment::AuthorisationStatus::kPending:
      return orders::Authorisation::kPending;
    case payment::AuthorisationStatus::kActionRequired:
      return orders::Authorisation::kActionRequired;
    case payment::AuthorisationStatus::kAuthorised:
      return orders::Authorisation::kAuthorised;
    case payment::AuthorisationStatus::kDeclined:
      return orders::Authorisation::kDeclined;
    case payment::AuthorisationStatus::kUnavailable:
      break;
  }
  return orders::Authorisation::kUnavailable;
}

// Returns true if another request with the order's idempotency key would create a new order.
bool frees_key(OrderState order, Mutant mutant) {
  if (mutant == Mutant::kKeyFreedWhileAwaiting && order == OrderState::kAwaitingPayment)
    order = OrderState::kReceived;
  const auto action =
      orders::decide_key(orders::FoundKey{.state = order, .acknowledged = true}).action;
  return action == orders::KeyAction::kTryAgain || action == orders::KeyAction::kSupersede;
}

bool has_payment_ended(const State& state) {
  const RowState row = row_state(state);
  return row == RowState::kAborted || row == RowState::kVotedNo || row == RowState::kCommitted ||
         row == RowState::kCaptureDeclined;
}

}  // namespace

const char* Model::violated(const State& state) const {
  using enum Status;
  const order_executor::Order* order = executor_.order(state);
  const bool unsold = orders::terminal(state.order) && state.order != OrderState::kCompleted;
  const bool may_charge = order != nullptr && order->decision == Decision::kCommit && !unsold;
  int charges = 0;
  for (uint8_t intent = 1; intent <= kIntentsMax; ++intent) {
    const Status status = state.provider.statuses[intent];
    if (status == kOtherCardCaptured) return kOtherCardCharged;
    if (status == kCaptured && !may_charge) return kChargedWithoutOrder;
    if (status > kUnconfirmed && intent != state.row.intent) return kHoldUnknown;
    const bool charged = status == kCaptured || status == kCapturedOutside;
    if ((charged || status == kPartCapturedOutside) && row_state(state) == RowState::kAborted)
      return kChargedWithoutOrder;
    charges += charged ? 1 : 0;
  }
  if (charges + (state.key_freed_early ? 1 : 0) > 1) return kChargedTwice;
  const bool paid =
      state.order == OrderState::kCompleted || row_state(state) == RowState::kCommitted;
  if (paid && charges == 0) return kCompletedUnpaid;
  const Status stored = state.provider.statuses[state.row.intent];
  if (has_payment_ended(state) && stored != kNone && !has_ended(stored)) return kHoldLeftOpen;
  if (state.order == OrderState::kNeedsAttention &&
      (order == nullptr || order->attention_kind != AttentionKind::kCaptureDeclined)) {
    return kProtocolViolation;
  }
  return nullptr;
}

bool Model::is_goal(const State& state) const {
  return orders::terminal(state.order) &&
         (has_payment_ended(state) || row_state(state) == RowState::kNone);
}

void Model::add_transitions(const State& state, Add add) {
  order_transitions(state, add);
  executor_transitions(state, add);
  begin_transitions(state, add);
  for (size_t slot = 0; slot < scope_.calls; ++slot) call_transitions(state, slot, add);
  for (const ProviderStep& step : provider_events(scope_, state.provider, state.row)) {
    State next = state;
    next.provider = step.after;
    add(next, step.fault, [&] { return describe(step); });
  }
}

void Model::order_transitions(const State& state, Add add) {
  const auto move = [&](OrderState from, OrderState to, bool fault, const char* label) {
    if (state.order != from) return;
    BOOKSTORE_CHECK(orders::is_legal_transition(from, to) || scope_.mutant != Mutant::kNone, label);
    State next = state;
    next.order = to;
    add(next, fault, [&] { return std::string(label); });
  };
  using enum OrderState;
  move(kAwaitingPayment, kRejected, true,
       "the shopper cancels, or Authorise fails after pay_until");
  move(kInReview, kSubmitting, true, "an operator approves the order");
  move(kInReview, kCanceled, true, "the shopper cancels the order in review");
  move(kInReview, kRejected, false, "the review is declined or expires");
  if (scope_.mutant == Mutant::kRejectedWithoutLeader)
    move(kSubmitting, kRejected, true, "an orchestrator finds no leader and rejects the order");
  if (!orders::terminal(state.order) && frees_key(state.order, scope_.mutant)) {
    State next = state;
    next.key_freed_early = true;
    add(next, true, [] { return std::string("another order takes the idempotency key"); });
  }
}

void Model::executor_transitions(const State& state, Add add) {
  const auto append = [&](const order_executor::Command& command, bool fault, const char* actor) {
    State next = state;
    executor_.append(command, next);
    add(next, fault, [&] {
      return absl::StrCat(actor, " appends ", order_executor::command_name(command),
                          describe(next));
    });
  };
  const ids::OrderId& id = order_id(0);
  const order_executor::Order* order = executor_.order(state);
  if (order == nullptr) {
    if (!state.submit_sent) return;
    append(order_executor::Submit{id, {{"book", 1}}, {"EUR", 500}, "card", {}, "", 1}, false,
           "the leader");
    return;
  }
  if (orders::terminal(order->state)) return;
  const Executor::Action& action = executor_.next_action(state, /*sold_out=*/false);
  if (action.proposal) append(*action.proposal, false, "the leader");
  if (action.call != Call::kNone && (state.sent & bit(action.call)) == 0) {
    State next = state;
    next.sent |= bit(action.call);
    add(next, false, [&] { return absl::StrCat("the leader sends ", kCallNames[action.call]); });
    const Executor::Action& refusal = executor_.next_action(state, /*sold_out=*/true);
    if (refusal.proposal) append(*refusal.proposal, true, "the book is sold out; the leader");
  }
  if (order->state == OrderState::kAccepted) {
    append(order_executor::Cancel{id, "shopper"}, true, "the shopper");
  } else if (order->decision == Decision::kNone) {
    append(order_executor::Decide{id, Decision::kAbort, order_executor::AbortScope::kBoth,
                                  "operator", ""},
           true, "an operator");
  } else if (order->state == OrderState::kNeedsAttention) {
    append(order_executor::Resume{id}, true, "an operator");
    append(order_executor::Fail{id, "operator"}, false, "an operator");
  }
}

void Model::begin_transitions(const State& state, Add add) {
  const size_t slot = scope_.calls - 1;  // normalise() moves the free slots to the end.
  if (state.calls[slot].kind != Call::kNone) return;
  for (const auto kind :
       {Call::kPrepare, Call::kCommit, Call::kAbort, Call::kAuthorise, Call::kSweep}) {
    if (kind <= Call::kAbort && (state.sent & bit(kind)) == 0) continue;
    if (kind == Call::kSweep && scope_.mutant == Mutant::kNoSweeper) continue;
    // Progress must not depend on a call that its sender no longer repeats.
    bool fault = kind <= Call::kAbort && executor_.next_action(state, false).call != kind;
    if (kind == Call::kAuthorise) {
      fault = state.order != OrderState::kAwaitingPayment ||
              (scope_.mutant == Mutant::kNoPolling && row_state(state) != RowState::kNone);
    }
    State next = state;
    next.calls[slot] = service_.begin(kind, next);
    add(next, fault, [&] { return absl::StrCat(kCallNames[kind], " begins", describe(next)); });
  }
}

void Model::call_transitions(const State& state, size_t slot, Add add) {
  const Call& call = state.calls[slot];
  if (call.kind == Call::kNone) return;
  const char* name = kCallNames[call.kind];
  State next = state;
  next.calls[slot] = {};
  add(next, true, [&] { return absl::StrCat("a crash ends ", name); });
  if (call.stage == Call::kRequesting) return request_transitions(state, slot, add);
  if (call.stage == Call::kFinishing) {
    if (call.kind != Call::kAuthorise) {
      Service::write_outcomes(call.outcomes, next.row);
      add(next, true, [&] { return absl::StrCat(name, " is late and writes only the ledger"); });
    }
    next.calls[slot] = service_.finish(call, next);
    return add(next, false, [&] { return absl::StrCat(name, " finishes", describe(next)); });
  }
  if (call.kind == Call::kAuthorise) return authorise_reply_transitions(state, slot, add);
  executor_.append(*executor_.next_action(state, false, call).proposal, next);
  add(next, false,
      [&] { return absl::StrCat("the leader logs the result of ", name, describe(next)); });
}

void Model::request_transitions(const State& state, size_t slot, Add add) {
  const Call& call = state.calls[slot];
  const Request request = service_.next_request(call);
  State next = state;
  if (request.kind == Request::kStoreId) {
    next.calls[slot] = service_.receive(call, service_.store_id(request.intent, next));
    return add(next, false,
               [&] { return absl::StrCat("Authorise tries to store intent ", request.intent); });
  }
  for (const ProviderStep& step : provider_responses(scope_, state.provider, request)) {
    next.provider = step.after;
    next.calls[slot] = service_.receive(call, step.response);
    add(next, step.fault, [&] {
      return absl::StrCat(kCallNames[call.kind], " sends ", kRequestNames[request.kind],
                          "; the provider ", describe(step));
    });
  }
}

void Model::authorise_reply_transitions(const State& state, size_t slot, Add add) {
  const auto authorisation =
      authorisation_of(static_cast<payment::AuthorisationStatus>(state.calls[slot].reply));
  for (const bool needs_review : {false, true}) {
    for (const bool expired : {false, true}) {
      const auto decision = orders::decide_payment({authorisation, "", needs_review, expired});
      State next = state;
      next.calls[slot] = {};
      next.order = decision.to;
      if (decision.card_declined && scope_.mutant == Mutant::kDeclineRefusesRow)
        next.row.state = static_cast<uint8_t>(RowState::kVotedNo);
      // Only an order that waits for its shopper may depend on pay_until.
      const bool fault = expired && authorisation != orders::Authorisation::kActionRequired;
      add(next, fault, [&] {
        return absl::StrCat("an orchestrator applies the reply of Authorise",
                            expired ? " after pay_until" : "", describe(next));
      });
    }
  }
}

// Removes what can no longer influence a transition, and sorts the calls, which are symmetric.
void Model::normalise(State& state) {
  state.submit_sent = state.submit_sent || state.order == OrderState::kSubmitting;
  bool may_authorise = state.order == OrderState::kAwaitingPayment;
  for (Call& call : state.calls) {
    if (call.kind == Call::kAuthorise && call.stage == Call::kRequesting) may_authorise = true;
    if (call.stage != Call::kReplied) continue;
    const bool is_awaited = call.kind == Call::kAuthorise
                                ? state.order == OrderState::kAwaitingPayment
                                : executor_.next_action(state, false).call == call.kind &&
                                      executor_.next_action(state, false, call).proposal;
    if (!is_awaited) call = {};
  }
  if (!may_authorise)
    state.provider.stored[Request::kCreate] = state.provider.stored[Request::kConfirm] = {};
  std::ranges::sort(state.calls, std::greater(), [](const Call& call) { return bytes_of(call); });
}

}  // namespace bookstore::models::intents
