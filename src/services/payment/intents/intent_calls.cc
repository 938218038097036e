#include "payment/intents/intent_calls.h"

#include "payment/calls.h"

namespace bookstore::payment {
namespace {

void move_row(const std::string& order_id, State to, OrderRow& row, Writes& writes) {
  const State from = row.state;
  row.state = to;
  writes.rows.push_back({order_id, from, row});
}

// Returns the reply for a payment that needs no provider call.
Authorisation settled_authorisation(State state, OrderStatus order) {
  const bool held =
      state == State::kPrepared || state == State::kCommitting || state == State::kCommitted;
  return {held && order != OrderStatus::kEndedUnsold ? AuthorisationStatus::kAuthorised
                                                     : AuthorisationStatus::kUnavailable};
}

// Returns false, and writes nothing, if the call may not start a payment.
bool create_preparing_row(const AuthoriseCall& call, LockedRows& locked, Writes& writes) {
  OrderRow& row = locked.orders[call.order_id];
  const auto card = locked.vault.find(call.token);
  if (card == locked.vault.end() || card->second.order_id != call.order_id ||
      card->second.provider != locked.provider) {
    return false;
  }
  // An outcome without a row was written by `reconcile`, so the order already has an intent.
  if (row.outcomes.authorise != Outcome::kUnknown) return false;
  row.token = call.token;
  row.amount = call.amount;
  row.provider = locked.provider;
  row.payment_method_id = card->second.payment_method_id;
  move_row(call.order_id, State::kPreparing, row, writes);
  add_ledger_entries(call.order_id, ProviderAction::kAuthorise, call.amount, writes);
  return true;
}

}  // namespace

AuthoriseBegin begin_authorise(const AuthoriseCall& call, LockedRows& locked, Writes& writes) {
  AuthoriseBegin unavailable{{AuthorisationStatus::kUnavailable}};
  const OrderRow& row = locked.orders[call.order_id];
  const OrderStatus order = locked.order_statuses[call.order_id];
  const bool awaiting = order == OrderStatus::kAwaitingPayment;
  if (row.cancel_begun) return unavailable;  // `reconcile` may cancel without changing the row.
  if (row.state == State::kNone && !(awaiting && create_preparing_row(call, locked, writes)))
    return unavailable;
  if (row.provider != locked.provider || row.token != call.token || row.amount != call.amount) {
    return unavailable;
  }
  if (row.state != State::kPreparing || !awaiting) return {settled_authorisation(row.state, order)};
  return {{},
          AuthoriseTask{{call.order_id, row.amount, row.payment_method_id,
                         locked.key_hashes[call.order_id], locked.destinations[call.order_id]},
                        row.intent_id}};
}

std::string store_intent_id(const std::string& order_id, const std::string& intent_id,
                            LockedRows& locked, Writes& writes) {
  OrderRow& row = locked.orders[order_id];
  if (row.state != State::kPreparing || row.cancel_begun) return "";
  if (row.intent_id.empty()) {
    row.intent_id = intent_id;
    writes.rows.push_back({order_id, row.state, row});
  }
  return locked.order_statuses[order_id] == OrderStatus::kAwaitingPayment ? row.intent_id : "";
}

Authorisation finish_authorise(const std::string& order_id, LockedRows& locked, Writes& writes) {
  OrderRow& row = locked.orders[order_id];
  if (row.state == State::kPreparing && !row.intent_id.empty() && !row.cancel_begun)
    move_row(order_id, State::kPrepared, row, writes);
  return settled_authorisation(row.state, locked.order_statuses[order_id]);
}

StepResult hold_result(const std::string& order_id) {
  return {step_key(order_id, kAuthoriseStep), Outcome::kApproved, ""};
}

bool should_sweep(State state, OrderStatus order) {
  return order == OrderStatus::kEndedUnsold &&
         (state == State::kPreparing || state == State::kPrepared || state == State::kAborting);
}

std::optional<ProviderTask> begin_sweep(const std::string& order_id, LockedRows& locked,
                                        Writes& writes) {
  OrderRow& row = locked.orders[order_id];
  if (!should_sweep(row.state, locked.order_statuses[order_id])) return std::nullopt;
  const bool is_retry = row.state == State::kAborting;
  finish_sweep(order_id, locked, writes);  // The provider may have responded after the last sweep.
  if (row.state == State::kAborted) return std::nullopt;
  if (!is_retry) move_row(order_id, State::kAborting, row, writes);
  add_ledger_entries(order_id, ProviderAction::kCancelAndVoid, row.amount, writes);
  return task_for(row, ProviderAction::kCancelAndVoid, is_retry);
}

void finish_sweep(const std::string& order_id, LockedRows& locked, Writes& writes) {
  OrderRow& row = locked.orders[order_id];
  if (row.state == State::kAborting && apply_outcomes(row.state, row.outcomes) == State::kAborted)
    move_row(order_id, State::kAborted, row, writes);
}

}  // namespace bookstore::payment
