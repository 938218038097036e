#include "checkout/validation/step_messages.h"

#include "causality/history.h"
#include "checkout/api/suggestion_json.h"
#include "json/json.h"
#include "orders/cards/card_budget.h"
#include "rpc/call_context.h"

namespace bookstore::checkout {
namespace {

using Kind = StepResult::Kind;

void fill_money(const money::Money& from, contracts::common::Money& to) {
  to.set_currency(from.currency);
  to.set_minor(from.minor);
}

template <class Message>
void fill_lines(const std::vector<orders::Line>& lines, Message& to) {
  for (const orders::Line& line : lines) {
    auto* added = to.add_lines();
    added->set_book_id(line.book_id);
    added->set_quantity(line.quantity);
  }
}

contracts::common::ShippingClass wire_class(orders::ShippingClass shipping_class) {
  switch (shipping_class) {
    case orders::ShippingClass::kExpress:
      return contracts::common::SHIPPING_CLASS_EXPRESS;
    case orders::ShippingClass::kStandard:
      return contracts::common::SHIPPING_CLASS_STANDARD;
    case orders::ShippingClass::kEconomy:
      return contracts::common::SHIPPING_CLASS_ECONOMY;
  }
  return contracts::common::SHIPPING_CLASS_UNSPECIFIED;
}

StepResult read_check(const contracts::verification::CheckReply& reply, std::string code) {
  StepResult result;
  if (reply.errors().empty()) return result;
  result.kind = Kind::kRejected;
  result.code = std::move(code);
  for (const auto& error : reply.errors()) {
    result.errors.push_back({error.pointer(), error.code(), error.detail()});
  }
  return result;
}

// Returns the request field that the provider's decline code refers to.
std::string declined_field(const std::string& decline_code) {
  if (decline_code == "incorrect_cvc" || decline_code == "invalid_cvc") return "/card/cvc";
  if (decline_code == "expired_card" || decline_code == "invalid_expiry")
    return "/card/expiry_month";
  return "/card/number";
}

}  // namespace

void fill_address(const orders::Address& from, contracts::common::Address& to) {
  to.set_line1(from.line1);
  to.set_line2(from.line2);
  to.set_city(from.city);
  to.set_region(from.region);
  to.set_postal_code(from.postal_code);
  to.set_country(from.country);
}

contracts::common::OrderKey order_key(const StepInput& input, uint32_t restart) {
  contracts::common::OrderKey key;
  key.set_order_id(input.order_id);
  key.set_attempt(input.attempt);
  key.set_restart(restart);
  return key;
}

contracts::verification::InitRequest verification_init(const StepInput& input, uint32_t restart) {
  contracts::verification::InitRequest message;
  *message.mutable_order() = order_key(input, restart);
  message.set_issued_at_ms(input.now_ms);
  message.set_customer_name(input.request.customer.name);
  message.set_customer_email(input.request.customer.email);
  fill_address(input.request.billing_address, *message.mutable_billing_address());
  if (const auto& gift = input.request.shipping_address) {
    fill_address(gift->address, *message.mutable_shipping_address());
  }
  return message;
}

contracts::verification::CheckCardRequest check_card(const StepInput& input, uint32_t restart) {
  const Card& card = input.request.card;
  contracts::verification::CheckCardRequest message;
  *message.mutable_order() = order_key(input, restart);
  if (input.card != nullptr) {
    message.set_held_by_provider(true);
    message.set_expiry_month(input.card->expiry_month);
    message.set_expiry_year(input.card->expiry_year);
    return message;
  }
  message.set_number(card.number);
  message.set_expiry_month(card.expiry_month);
  message.set_expiry_year(card.expiry_year);
  message.set_cvc_length(static_cast<uint32_t>(card.cvc.size()));
  message.set_holder_name(card.holder_name);
  return message;
}

contracts::suggestions::InitRequest suggestions_init(const StepInput& input, uint32_t restart) {
  contracts::suggestions::InitRequest message;
  *message.mutable_order() = order_key(input, restart);
  message.set_issued_at_ms(input.now_ms);
  for (const orders::Line& line : input.lines) message.add_book_ids(line.book_id);
  message.set_customer_id(input.customer_id);
  return message;
}

contracts::payment::TokeniseRequest tokenise(const StepInput& input, uint32_t restart) {
  const Card& card = input.request.card;
  contracts::payment::TokeniseRequest message;
  *message.mutable_order() = order_key(input, restart);
  message.set_number(card.number);
  message.set_expiry_month(card.expiry_month);
  message.set_expiry_year(card.expiry_year);
  message.set_cvc(card.cvc);
  message.set_holder_name(card.holder_name);
  return message;
}

contracts::fraud::InitRequest fraud_init(const StepInput& input, uint32_t restart, std::string card,
                                         std::string intent, std::string client_ip) {
  contracts::fraud::InitRequest message;
  *message.mutable_order() = order_key(input, restart);
  message.set_issued_at_ms(input.now_ms);
  message.set_customer_name(input.request.customer.name);
  message.set_customer_email(input.request.customer.email);
  fill_address(input.request.billing_address, *message.mutable_billing_address());
  if (const auto& gift = input.request.shipping_address) {
    fill_address(gift->address, *message.mutable_shipping_address());
    message.set_recipient_name(gift->name);
  }
  fill_money(input.total, *message.mutable_amount());
  fill_lines(input.lines, message);
  message.set_shipping_class(wire_class(input.request.shipping_class));
  message.set_card_fingerprint(std::move(card));
  message.set_card_bin(input.request.card.number.substr(0, 6));
  if (input.card != nullptr) message.set_card_country(input.card->country);
  message.set_client_ip(std::move(client_ip));
  message.set_intent(std::move(intent));
  message.set_known_card(input.known_card);
  return message;
}

contracts::executor::SubmitRequest submit_request(const SubmitInput& input) {
  contracts::executor::SubmitRequest message;
  message.set_order_id(input.order_id);
  fill_lines(input.lines, message);
  fill_money(input.total, *message.mutable_amount());
  message.set_card_token(input.card_token);
  message.set_shipping_class(wire_class(input.shipping_class));
  message.set_clock(input.clock);
  message.set_accept_before_ms(input.accept_before_ms);
  return message;
}

StepResult read_init(const contracts::verification::InitReply& reply, StepOutputs&) {
  // A reply without a result must not count as a valid address.
  if (!reply.has_billing()) return {Kind::kUnavailable};
  return read_check(reply.billing(), "billing_invalid");
}

StepResult read_init(const contracts::fraud::InitReply& reply, StepOutputs& outputs) {
  return read_score(reply.score(), outputs);
}

StepResult read_init(const contracts::suggestions::InitReply&, StepOutputs&) {
  return {};
}

StepResult read_card(const contracts::verification::CheckReply& reply, StepOutputs& outputs) {
  outputs.card_brand = reply.card_brand();
  return read_check(reply, "card_invalid");
}

StepResult read_score(const contracts::fraud::OrderScore& reply, StepOutputs& outputs) {
  StepResult result;
  if (reply.counters_degraded()) result.policies.push_back("fraud_counters_unavailable");
  switch (reply.verdict()) {
    case contracts::fraud::VERDICT_APPROVE:
      outputs.fraud_verdict = "approve";
      break;
    case contracts::fraud::VERDICT_REVIEW:
      outputs.fraud_verdict = "review";
      result.kind = Kind::kReview;
      break;
    case contracts::fraud::VERDICT_REJECT:
      outputs.fraud_verdict = "reject";
      result.kind = Kind::kRejected;
      result.code = "order_declined";
      // The reasons are for operators only. They would show a fraudster what to change.
      result.errors = {{"", "order_declined", "The order cannot be accepted."}};
      break;
    default:
      result.kind = Kind::kUnavailable;
      return result;
  }
  outputs.fraud_score = reply.score();
  outputs.fraud_reasons.assign(reply.reasons().begin(), reply.reasons().end());
  return result;
}

void read_payment_events(
    const google::protobuf::RepeatedPtrField<contracts::common::ClockEvent>& reply_events,
    StepOutputs& outputs) {
  std::vector<causality::Event> events;
  for (const auto& event : reply_events) {
    const auto clock = causality::VectorClock::decode(event.clock());
    if (clock && clock->at(event.host()) > 0)
      events.push_back({event.host(), *clock, event.text()});
  }
  if (!events.empty()) outputs.payment_host = events.front().host;
  outputs.payment_events += causality::encode_events(events);
}

StepResult read_tokenise(const contracts::payment::TokeniseReply& reply, StepOutputs& outputs) {
  read_payment_events(reply.events(), outputs);
  if (!reply.token().empty()) {
    outputs.card_token = reply.token();
    outputs.card_brand = reply.brand();
    outputs.card_last4 = reply.last4();
    return {};
  }
  const std::string code(orders::decline_code_for_buyer(reply.decline_code()));
  StepResult result{Kind::kRejected, "card_declined"};
  result.errors = {{declined_field(code), code, "The card was declined by the bank."}};
  return result;
}

StepResult read_suggest(const contracts::suggestions::SuggestReply& reply, StepOutputs& outputs) {
  json::Array books;
  for (const auto& suggestion : reply.suggestions()) {
    books.push_back(suggestion_json(suggestion));
  }
  outputs.suggestions_json = json::write(books);
  return {};
}

StepResult read_failure(const absl::Status& status, bool has_other_instances) {
  // A checker returns FAILED_PRECONDITION if it has no state for this order and epoch or cannot
  // accept the epoch (unknown_order, stale_epoch, stale_init).
  StepResult result{absl::IsFailedPrecondition(status) || has_other_instances ? Kind::kLost
                                                                              : Kind::kUnavailable};
  if (const auto error = rpc::error_detail_of(status))
    result.retry_after_ms = error->retry_after_ms;
  return result;
}

std::optional<orders::State> state_of(contracts::executor::OrderState state) {
  switch (state) {
    case contracts::executor::ORDER_STATE_ACCEPTED:
      return orders::State::kAccepted;
    case contracts::executor::ORDER_STATE_EXECUTING:
      return orders::State::kExecuting;
    case contracts::executor::ORDER_STATE_COMPLETED:
      return orders::State::kCompleted;
    case contracts::executor::ORDER_STATE_FAILED:
      return orders::State::kFailed;
    case contracts::executor::ORDER_STATE_NEEDS_ATTENTION:
      return orders::State::kNeedsAttention;
    case contracts::executor::ORDER_STATE_CANCELED:
      return orders::State::kCanceled;
    default:
      return std::nullopt;
  }
}

}  // namespace bookstore::checkout
