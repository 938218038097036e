#include "orders/routes/order_json.h"

#include "base/check.h"
#include "base/status.h"
#include "checkout/api/response.h"
#include "checkout/validation/step_messages.h"
#include "json/encode.h"

namespace bookstore::order_routes {
namespace {

namespace executor = contracts::executor;

json::Value time_or_null(const std::optional<base::WallMs>& at_ms) {
  if (!at_ms) return nullptr;
  return json::Value(base::format_rfc3339(*at_ms));
}

json::Value text_or_null(const std::string& text) {
  if (text.empty()) return nullptr;
  return json::Value(text);
}

json::Object address_json(const orders::Address& address) {
  return {{"line1", address.line1},     {"line2", address.line2},
          {"city", address.city},       {"region", address.region},
          {"country", address.country}, {"postal_code", address.postal_code}};
}

json::Value shipping_address(const std::optional<orders::ShippingAddress>& shipping) {
  if (!shipping) return nullptr;
  json::Object serialized = address_json(shipping->address);
  serialized["name"] = shipping->name;
  return serialized;
}

json::Value review_json(const orders::OperatorView& view) {
  // An order that awaited its payment has `acknowledged` even if it needed no review.
  if (!view.review_until_ms) return nullptr;
  return json::Object{{"decide_until", time_or_null(view.review_until_ms)},
                      {"decided_at", time_or_null(view.reviewed_at_ms)},
                      {"decided_by", text_or_null(view.reviewed_by)},
                      {"note", text_or_null(view.review_note)}};
}

json::Value payment_resolution(const orders::OperatorView& view) {
  if (!view.payment_resolution) return nullptr;
  const orders::PaymentResolution& resolution = *view.payment_resolution;
  const auto money = [&](int64_t minor) {
    return json::Object{{"currency", view.order.total.currency}, {"minor", minor}};
  };
  return json::Object{{"captured", money(resolution.captured_minor)},
                      {"refunded", money(resolution.refunded_minor)},
                      {"written_off", money(resolution.written_off_minor)},
                      {"resolved_at", base::format_rfc3339(resolution.resolved_at_ms)}};
}

json::Object fraud_json(const orders::OperatorView& view) {
  return {{"verdict", text_or_null(view.fraud_verdict)},
          {"score", json::encode(view.fraud_score)},
          {"reasons", json::encode(view.fraud_reasons)}};
}

std::string_view text_of(executor::OrderDecision decision) {
  switch (decision) {
    case executor::ORDER_DECISION_COMMIT:
      return "commit";
    case executor::ORDER_DECISION_ABORT:
      return "abort";
    default:
      return "none";
  }
}

std::string_view text_of(executor::AttentionReason attention_reason) {
  switch (attention_reason) {
    case executor::ATTENTION_REASON_PROTOCOL_VIOLATION:
      return "protocol_violation";
    case executor::ATTENTION_REASON_CAPTURE_DECLINED:
      return "capture_declined";
    default:
      return "none";
  }
}

json::Value executor_json(const DescribeResult& described) {
  if (!described.ok()) return json::Object{{"error", base::describe(described.status())}};
  const auto state = checkout::state_of(described->order().state());
  if (!state) return nullptr;
  json::Object object;
  object["state"] = orders::to_text(*state);
  object["reason"] = text_or_null(described->order().reason());
  object["index"] = described->order().index();
  object["retired"] = described->retired();
  if (described->retired()) return object;
  object["decision"] = text_of(described->decision());
  object["attention_reason"] = text_of(described->attention_reason());
  object["since"] = base::format_rfc3339(described->since_ms());
  object["queue_place"] = described->queue_position();
  object["queue_length"] = described->queue_length();
  object["waits_for"] = text_or_null(described->waits_for());
  object["in_flight"] = described->in_flight();
  object["tries"] = described->tries();
  object["next_try_in_ms"] = described->next_try_in_ms();
  object["inventory_paused"] = described->inventory_paused();
  object["payment_paused"] = described->payment_paused();
  object["retry_rejection"] = text_or_null(described->retry_rejection());
  object["abort_rejection"] = text_or_null(described->abort_rejection());
  return object;
}

json::Array actions(const orders::OperatorView& view, const DescribeResult& described) {
  json::Array allowed;
  if (!view.payment_discrepancy.empty()) allowed.emplace_back("resolve");
  if (view.order.state == orders::State::kInReview) {
    allowed.emplace_back("approve");
    allowed.emplace_back("decline");
  }
  if (view.order.state == orders::State::kAwaitingPayment) allowed.emplace_back("abort");
  if (!described.ok() || described->retired() || !checkout::state_of(described->order().state())) {
    return allowed;
  }
  if (described->retry_rejection().empty()) allowed.emplace_back("retry");
  if (described->abort_rejection().empty()) allowed.emplace_back("abort");
  return allowed;
}

}  // namespace

json::Object operator_json(const orders::OperatorView& view, const DescribeResult& described) {
  const std::string serialized = checkout::order_body(view.order, checkout::Audience::kOperator);
  auto body = json::parse(serialized, {.max_bytes = serialized.size()});
  BOOKSTORE_CHECK(body.ok() && body->is_object(), "order_body() did not return a JSON object");
  json::Object& object = body->get_object();
  // Operators see the decline codes that are hidden from buyers.
  if (!view.order.reason.empty()) object["reason"] = view.order.reason;
  object["operator"] =
      json::Object{{"customer", {{"name", view.customer.name}, {"email", view.customer.email}}},
                   {"billing_address", address_json(view.billing_address)},
                   {"shipping_address", shipping_address(view.shipping_address)},
                   {"anonymised_at", time_or_null(view.anonymised_at_ms)},
                   {"attempt", view.attempt},
                   {"checked_attempt", json::encode(view.checked_attempt)},
                   {"lease_left_ms", view.lease_left_ms},
                   {"fraud", fraud_json(view)},
                   {"policies", json::encode(view.policies)},
                   {"policy_reason", text_or_null(view.policy_reason)},
                   {"review", review_json(view)},
                   {"pay_until", time_or_null(view.order.pay_until_ms)},
                   {"payment_provider", text_or_null(view.payment_provider)},
                   {"payment_intent", text_or_null(view.payment_intent_id)},
                   {"payment_discrepancy", text_or_null(view.payment_discrepancy)},
                   {"payment_resolution", payment_resolution(view)},
                   {"accept_before", time_or_null(view.accept_before_ms)},
                   {"response_status", json::encode(view.response_status)},
                   {"key_rejections", json::encode(view.key_rejections)},
                   {"executor_index", view.executor_index},
                   {"executor", executor_json(described)},
                   {"actions", actions(view, described)}};
  return std::move(object);
}

json::Object listed_json(const orders::ListedOrder& order) {
  return {{"id", order.id.value},
          {"status", orders::to_text(order.state)},
          {"reason", text_or_null(order.reason)},
          {"version", order.revision},
          {"created_at", base::format_rfc3339(order.created_at_ms)},
          {"updated_at", base::format_rfc3339(order.updated_at_ms)},
          {"total", json::encode(order.total)},
          {"fulfilment",
           json::Object{{"status", checkout::fulfilment_status(order.state, order.fulfilment)}}},
          {"customer_name", order.customer_name},
          {"damage", text_or_null(order.damage)},
          {"fraud_score", json::encode(order.fraud_score)},
          {"decide_until", time_or_null(order.review_until_ms)}};
}

}  // namespace bookstore::order_routes
