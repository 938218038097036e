#include "tests/fakes/order_executor/fake_participants.h"

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "payment/calls.h"

namespace bookstore::order_executor {
namespace {

// Indexed by the result enums of inventory and payment. Only payment has the last value.
constexpr std::array kStates = {ParticipantState::kPrepared,   ParticipantState::kVotedNo,
                                ParticipantState::kCommitted,  ParticipantState::kAborted,
                                ParticipantState::kStaleFence, ParticipantState::kProtocolViolation,
                                ParticipantState::kPending};

template <class OrderResult>
std::vector<ClockedResult> to_coordinator(const std::vector<OrderResult>& results) {
  std::vector<ClockedResult> out;
  for (const OrderResult& result : results) {
    const ParticipantState state = kStates[static_cast<size_t>(result.code)];
    out.push_back({{{result.order_id}, state, result.reason},
                   result.events.empty() ? "" : result.clock.encode()});
  }
  return out;
}

causality::VectorClock clock_of(const OutgoingOrder& order) {
  const auto clock = causality::VectorClock::decode(order.clock);
  BOOKSTORE_CHECK(clock.has_value(), order.id.value, " has a malformed clock");
  return *clock;
}

// Maps a test card token to the sandbox's payment method (see payment/README.md).
std::string payment_method_of(const std::string& card_token) {
  return card_token == "no_capture" ? "pm_card_captureDeclined" : "pm_card_visa_" + card_token;
}

}  // namespace

std::vector<ClockedResult> FakeParticipants::call(const OutgoingCall& call) {
  if (call.participant == Participant::kInventory) return call_inventory(call);
  const PaymentCall begun = begin_payment(call, provider_);
  for (const payment::ProviderTask& task : begun.begin_result.tasks)
    run_task(provider_, begun.orders[task.index].order_id, task);
  return finish_payment(begun);
}

void FakeParticipants::run_task(payment::Provider& provider, const std::string& order_id,
                                const payment::ProviderTask& task) {
  if (outage_ended_ || task.payment_method_id != payment_method_of("pending"))
    payments_.run_task(provider, order_id, task);
}

std::vector<ClockedResult> FakeParticipants::call_inventory(const OutgoingCall& call) {
  std::vector<inventory::OrderCall> orders;
  for (const OutgoingOrder& order : call.orders) {
    inventory::OrderCall& out = orders.emplace_back();
    out.order_id = order.id.value;
    out.clock = clock_of(order);
    for (const Line& line : order.lines) out.lines.push_back({line.book_id, line.quantity});
  }
  const auto operation = static_cast<inventory::Phase>(call.call);
  return to_coordinator(inventory_.call(operation, call.fence, orders));
}

FakeParticipants::PaymentCall FakeParticipants::begin_payment(const OutgoingCall& call,
                                                              payment::Provider& provider) {
  PaymentCall out{static_cast<payment::Phase>(call.call), call.fence, {}, {}};
  for (const OutgoingOrder& order : call.orders) {
    // The vault holds one card per order, so make the token unique.
    const std::string token = absl::StrCat(order.id.value, " ", order.card_token);
    if (out.operation == payment::Phase::kPrepare && order.card_token != "declined") {
      payments_.add_card(token, {order.id.value, payment_method_of(order.card_token)});
      payments_.set_order_status(order.id.value, payment::OrderStatus::kAwaitingPayment);
      while (payments_.authorise(provider, {order.id.value, token, order.amount}).status ==
             payment::AuthorisationStatus::kPending)
        continue;
    }
    out.orders.push_back({order.id.value, token, order.amount, clock_of(order)});
  }
  out.begin_result = payments_.begin(out.operation, out.fence, out.orders);
  return out;
}

std::vector<ClockedResult> FakeParticipants::finish_payment(const PaymentCall& call) {
  if (call.begin_result.tasks.empty()) return to_coordinator(call.begin_result.results);
  return to_coordinator(
      payments_.finish(call.operation, call.fence, call.orders, call.begin_result));
}

std::string FakeParticipants::audit(const ids::OrderId& id) const {
  using payment::State;
  const State state = payment_state(id);
  const auto [authorised, captured, voided] = effects(id);
  const bool may_be_captured = state == State::kCommitting || state == State::kCommitted;
  const bool ended = state == State::kAborted || state == State::kVotedNo || state == State::kNone;
  if (authorised > 1 || captured > 1 || (captured == 1 && !may_be_captured) ||
      (captured == 0 && state == State::kCommitted) || (ended && authorised != voided)) {
    return absl::StrCat(id.value, ": ", authorised, " times authorised, ", captured, " captured, ",
                        voided, " voided, and its payment is ",
                        base::absl_view(payment::name_of(state)));
  }
  return "";
}

}  // namespace bookstore::order_executor
