#include "tests/models/checkout_model.h"

#include "base/check.h"
#include "orders/order.h"
#include "tests/models/canonical.h"

namespace bookstore::models {
namespace {

bool ended(const Row& row) {
  return orders::terminal(row.state);
}

bool is_technical_rejection(Reason reason) {
  switch (reason) {
    case Reason::kUnavailable:
    case Reason::kNotSubmitted:
    case Reason::kAbandoned:
    case Reason::kSuperseded:
      return true;
    default:
      return false;
  }
}

// Returns true if the order has passed validation and is completed or can still complete.
bool is_purchase(const Row& row) {
  return row.exists && row.state != orders::State::kReceived &&
         row.state != orders::State::kRejected && row.state != orders::State::kFailed &&
         row.state != orders::State::kCanceled;
}

}  // namespace

CheckoutModel::CheckoutModel(const Scope& scope)
    : scope_(scope),
      participants_(scope_, reasons_),
      executor_(scope_, reasons_, participants_),
      orchestrators_(scope_, executor_) {
  const bool calls_fail = scope.lost_calls + scope.provider_timeouts + scope.payment_crashes > 0;
  BOOKSTORE_CHECK(
      !scope.synchronous_calls || (!scope.stale_leader && !calls_fail && !scope.operators),
      "synchronous_calls excludes stale leaders, call faults and operators");
}

State CheckoutModel::initial() {
  State state{};
  state.keys.fill(-1);
  state.client_response_order.fill(-1);
  executor_.start(state);
  return state;
}

void CheckoutModel::all_transitions(const State& state, TransitionSink& transitions) {
  if (executor_.synchronous_call_transitions(state, transitions))
    return participants_.add_transitions(state, transitions);
  orchestrators_.add_transitions(state, transitions);
  executor_.add_transitions(state, transitions);
  participants_.add_unfenced_transitions(state, transitions);
  participants_.add_transitions(state, transitions);
}

void CheckoutModel::canonical(const State& state, std::string& bytes) const {
  CanonicalEncoder(scope_, executor_.log(), state, bytes).write();
}

const char* CheckoutModel::violated(const State& state) const {
  if (state.violated != nullptr) return state.violated;
  const Inventory& stock = state.inventory;
  if (stock.held < 0 || stock.sold < 0) return "a stock counter is negative";
  if (stock.held + stock.sold > scope_.stock) return "held plus sold exceeds the stock";
  int holding = 0;
  int consumed = 0;
  for (const inventory::State row : stock.rows) {
    holding += row == inventory::State::kPrepared ? 1 : 0;
    consumed += row == inventory::State::kCommitted ? 1 : 0;
  }
  if (holding != stock.held || consumed != stock.sold) return "stock counters differ from the rows";
  for (int order = 0; order < scope_.orders; ++order) {
    if (const char* violation = violated_by_order(state, order)) return violation;
  }
  for (int key = 0; key < scope_.keys; ++key) {
    if (const char* violation = Orchestrators::replay_violation(scope_, state, key))
      return violation;
    int purchases = 0;
    for (const Row& row : state.rows) purchases += is_purchase(row) && row.key == key ? 1 : 0;
    if (purchases > 1) return "one key has two purchases";
  }
  return nullptr;
}

const char* CheckoutModel::violated_by_order(const State& state, int order) const {
  const auto at = static_cast<size_t>(order);
  const Row& row = state.rows[at];
  if (!row.exists) return nullptr;
  const Observed& observed = state.observed[at];
  const ProviderOrder& ledger = state.provider[at];
  const inventory::State held = state.inventory.rows[at];
  const bool captured = ledger.intent == Intent::kCaptured;
  if (state.payment.rows[at].state == payment::State::kAborted) {
    if (captured) return "captured and voided";
    if (is_open(ledger.intent)) return "an aborted payment's authorisation is not voided";
  }
  if (row.needs_review && observed.accepted) return "an order was submitted without its review";
  const bool keyed = state.keys[static_cast<size_t>(row.key)] == order;
  if (!keyed && row.state != orders::State::kRejected && row.state != orders::State::kFailed) {
    return "the key of a live order was reassigned";
  }
  if (row.acknowledged && row.state == orders::State::kRejected &&
      is_technical_rejection(row.reason)) {
    return "an acknowledged order was rejected for a technical reason";
  }
  if (row.state == orders::State::kRejected && observed.accepted) {
    return "a rejected order is in the log";
  }
  switch (observed.ended) {
    case orders::State::kCompleted:
      if (!captured) return "completed and not captured";
      if (held != inventory::State::kCommitted) return "completed and not consumed";
      break;
    case orders::State::kFailed:
    case orders::State::kCanceled:
      if (captured) return "captured and aborted";
      if (held == inventory::State::kPrepared || held == inventory::State::kCommitted) {
        return "an aborted order holds stock";
      }
      break;
    default:
      break;
  }
  const auto* known = executor_.state_machine(state.log).order(order_id(order));
  if (captured && known != nullptr && known->decision == order_executor::Decision::kAbort) {
    return "captured and aborted";
  }
  if (captured && !observed.accepted) return "captured without an accepted order";
  if (orders::terminal(observed.ended) && known == nullptr && row.state != observed.ended) {
    return "an order was retired before its row was terminal";
  }
  if (observed.accepted && !orders::terminal(observed.ended) && known == nullptr) {
    return "an accepted order is lost";
  }
  if (captured && ended(row) && row.state != orders::State::kCompleted) {
    return "an order whose row is canceled, failed or rejected was charged";
  }
  return nullptr;
}

bool CheckoutModel::is_goal(const State& state) const {
  for (const Worker& worker : state.workers) {
    if (worker.pc != Pc::kIdle) return false;
  }
  bool needs_attention = false;
  for (int order = 0; order < scope_.orders; ++order) {
    const auto at = static_cast<size_t>(order);
    const Row& row = state.rows[at];
    if (!row.exists) continue;
    const bool waits = row.state == orders::State::kNeedsAttention && !scope_.operators;
    needs_attention = needs_attention || waits;
    if (!ended(row) && !waits) return false;
    const bool completed = row.state == orders::State::kCompleted;
    if (!waits && is_open(state.provider[at].intent)) return false;
    if (completed != (state.provider[at].intent == Intent::kCaptured)) return false;
    // The client must have received a final response, or be allowed to retry with the key.
    const auto key = static_cast<size_t>(row.key);
    const bool may_try =
        row.state == orders::State::kRejected && is_technical_rejection(row.reason);
    if (state.keys[key] == order && state.client_response[key] == Response::kNone && !may_try)
      return false;
  }
  if (needs_attention) return true;
  return state.inventory.held == 0 && executor_.state_machine(state.log).orders().empty();
}

}  // namespace bookstore::models
