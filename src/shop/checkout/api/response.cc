#include "checkout/api/response.h"

#include "absl/strings/str_replace.h"
#include "api/problem_kinds.h"
#include "base/check.h"
#include "causality/vector_clock.h"
#include "checkout/api/cart_json.h"
#include "json/json.h"
#include "orders/cards/card_budget.h"

namespace bookstore::checkout {
namespace {

// Most orders finish within this time. A client can use `Prefer: wait` instead of polling.
constexpr int64_t kRetryAfterMs = 1'000;

std::string_view payment_status(const orders::Order& order) {
  switch (order.state) {
    case orders::State::kReceived:
      return "not_started";
    case orders::State::kAwaitingPayment:
      return "awaiting_payment";
    case orders::State::kInReview:
    case orders::State::kSubmitting:
    case orders::State::kAccepted:
      return "authorised";
    case orders::State::kExecuting:
    case orders::State::kNeedsAttention:
      return "in_progress";
    case orders::State::kCompleted:
      return "captured";
    case orders::State::kRejected:
    case orders::State::kFailed:
    case orders::State::kCanceled:
      return "not_charged";
  }
  return "not_started";
}

json::Object payment(const orders::Order& order) {
  json::Object object;
  object["status"] = order.reason == orders::kReasonLost ? "captured" : payment_status(order);
  if (!order.card_brand.empty()) object["brand"] = order.card_brand;
  if (!order.card_last4.empty()) object["last4"] = order.card_last4;
  return object;
}

json::Object vector_clock(const std::string& wire) {
  json::Object object;
  if (const auto clock = causality::VectorClock::decode(wire)) {
    for (const auto& entry : *clock) object[entry.host()] = entry.count;
  }
  return object;
}

json::Array degraded(const orders::Order& order, Audience audience) {
  json::Array array;
  for (const std::string& service : order.degraded)
    if (audience == Audience::kOperator || service != "fraud")
      array.push_back(json::Value(service));
  return array;
}

json::Value suggestions(const orders::Order& order) {
  auto parsed = json::parse(order.suggestions_json);
  return parsed.ok() && parsed->is_array() ? std::move(*parsed) : json::Value(json::Array());
}

void add_order_headers(Response& response, const ids::OrderId& order_id, int64_t revision) {
  response.headers.emplace_back("Location", order_path(order_id));
  response.headers.emplace_back("ETag", order_etag(revision));
  response.headers.emplace_back("Retry-After", json::retry_after_seconds(kRetryAfterMs));
}

}  // namespace

Problem make_problem(std::string_view code, const std::string& order_id, std::string trace_id) {
  const api::ProblemKind& kind = api::problem_kind(code);
  Problem problem;
  problem.status = kind.status;
  problem.code = std::string(kind.code);
  problem.title = std::string(kind.title);
  problem.order_id = order_id;
  problem.trace_id = std::move(trace_id);
  problem.retryable = kind.retryable;
  problem.retry_after_ms = kind.retry_after_ms;
  if (!order_id.empty()) problem.instance = order_path({order_id});
  return problem;
}

Response problem_response(const Problem& problem) {
  Response response{problem.status,
                    {{"Content-Type", "application/problem+json"}},
                    json::render_problem(problem)};
  if (!problem.instance.empty()) response.headers.emplace_back("Location", problem.instance);
  if (problem.retry_after_ms > 0) {
    response.headers.emplace_back("Retry-After", json::retry_after_seconds(problem.retry_after_ms));
  }
  return response;
}

Response lost_order_response(const ids::OrderId& order_id, std::string trace_id) {
  Problem problem = make_problem(orders::kReasonLost, order_id.value, std::move(trace_id));
  problem.instance.clear();  // The order may have no row to link to.
  problem.detail =
      "Your card was charged once and has not been charged again. Please contact the "
      "shop and quote order " +
      order_id.value + " to receive your books or a refund.";
  return problem_response(problem);
}

std::string order_etag(int64_t revision) {
  return "\"" + std::to_string(revision) + "\"";
}

std::string order_path(const ids::OrderId& order_id) {
  return "/v1/orders/" + order_id.value;
}

std::string_view fulfilment_status(orders::State state, std::string_view fulfilment) {
  switch (state) {
    case orders::State::kExecuting:
    case orders::State::kNeedsAttention:
      return "in_progress";
    case orders::State::kCompleted:
      return fulfilment;
    case orders::State::kRejected:
    case orders::State::kFailed:
    case orders::State::kCanceled:
      return "canceled";
    default:
      return "not_started";
  }
}

std::string order_body(const orders::Order& order, Audience audience) {
  json::Object body;
  body["id"] = order.id.value;
  body["version"] = order.revision;
  body["status"] = orders::to_text(order.state);
  if (!order.reason.empty()) body["reason"] = orders::reason_for_buyer(order.reason);
  body["created_at"] = base::format_rfc3339(order.created_at_ms);
  body["updated_at"] = base::format_rfc3339(order.updated_at_ms);
  body["payment"] = payment(order);
  body["fulfilment"] = {{"status", fulfilment_status(order.state, order.fulfilment)}};
  body["shipping_class"] = orders::to_text(order.shipping_class);
  add_totals(body, order.lines, order.total, order.terms);
  body["lines"] = lines_json(order.lines, order.total.currency);
  body["degraded"] = degraded(order, audience);
  body["suggestions"] = suggestions(order);
  if (audience == Audience::kOperator) body["vector_clock"] = vector_clock(order.clock);
  body["links"] = {{"self", order_path(order.id)}};
  return json::write(body);
}

std::string order_body_for(const orders::Order& order, std::string_view viewer_id) {
  if (!viewer_id.empty() && viewer_id == order.customer_id) return order_body(order);
  // The public fields are copied, so that a field that is added to orders is private by default.
  json::Object body;
  body["id"] = order.id.value;
  body["version"] = order.revision;
  body["status"] = orders::to_text(order.state);
  // Without this reason, the status would imply that nothing was charged.
  if (order.reason == orders::kReasonLost) body["reason"] = order.reason;
  body["created_at"] = base::format_rfc3339(order.created_at_ms);
  body["updated_at"] = base::format_rfc3339(order.updated_at_ms);
  body["payment"] = {{"status", payment(order).at("status")}};
  body["fulfilment"] = {{"status", fulfilment_status(order.state, order.fulfilment)}};
  body["links"] = {{"self", order_path(order.id)}};
  return json::write(body);
}

Response order_response(const orders::Order& order) {
  Response response{202, {{"Content-Type", "application/json"}}, order_body(order)};
  add_order_headers(response, order.id, order.revision);
  return response;
}

Response stored_response(int status, std::string body, const ids::OrderId& order_id) {
  const bool is_order = status == 202;
  Response response{status,
                    {{"Content-Type", is_order ? "application/json" : "application/problem+json"}},
                    std::move(body)};
  if (!is_order) return response;
  // The release candidate of 1.0 stored this spelling. Only a field name can match.
  absl::StrReplaceAll({{R"("fulfillment":)", R"("fulfilment":)"}}, &response.body);
  const auto parsed = json::parse(response.body, {.max_bytes = response.body.size()});
  const json::Value* version =
      parsed.ok() && parsed->is_object() ? parsed->get_object().if_contains("version") : nullptr;
  add_order_headers(response, order_id,
                    version != nullptr && version->is_int64() ? version->get_int64() : 1);
  return response;
}

Response with_customer_token(Response response, std::string_view customer_token) {
  const bool has_order = response.status == 202 || response.status == 200;
  if (!has_order || customer_token.empty()) return response;
  BOOKSTORE_CHECK(response.body.ends_with('}'), "order response body is not a JSON object");
  response.body.pop_back();
  response.body += ",\"customer_token\":" + json::write(json::Value(customer_token)) + "}";
  return response;
}

}  // namespace bookstore::checkout
