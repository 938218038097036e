#include "orchestrator/orders_api/checkout_route.h"

#include "checkout/api/request.h"
#include "checkout/idempotency/status_by_key.h"
#include "http/accept.h"
#include "json/json.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "telemetry/trace.h"

namespace bookstore::orchestrator {
namespace {

void respond_invalid_body(http::Exchange& exchange, const checkout::BadRequest& bad) {
  respond_error(exchange, bad.status == 400 ? "malformed_json" : "validation_failed", bad.detail,
                bad.errors);
}

http::Response response_of(checkout::Response result) {
  http::Response response{.status = result.status};
  for (auto& [name, value] : result.headers) response.headers.add(name, std::move(value));
  response.body = std::move(result.body);
  return response;
}

void checkout_order(const RouteContext& context, const std::shared_ptr<http::Exchange>& exchange) {
  const http::Request& request = exchange->request();
  if (!is_json_body(request)) {
    return respond_error(*exchange, "unsupported_media_type");
  }
  auto customer_id = authenticate_customer(*exchange, context, TokenPolicy::kIgnoreInvalid);
  if (!customer_id) return;
  std::string body = exchange->take_body();
  auto respond = context.checkout_stats.wrap(
      [exchange](checkout::Response result) { exchange->respond(response_of(std::move(result))); });
  if (auto rejection = context.runner.shed(request.traceparent)) {
    json::wipe(body);
    return respond(*std::move(rejection));
  }
  auto parsed = checkout::parse_request(body);
  json::wipe(body);
  if (const auto* bad = std::get_if<checkout::BadRequest>(&parsed)) {
    return respond_invalid_body(*exchange, *bad);
  }
  const auto language =
      http::preferred_language(request.headers, context.site.templates->languages());
  context.runner.run(std::move(std::get<checkout::CheckoutRequest>(parsed)),
                     {std::string(request.header("Idempotency-Key")), request.traceparent,
                      context.trusted_proxies.client_address(request), *std::move(customer_id),
                      std::string(request.header("Recovery-Secret")), language.value_or("")},
                     std::move(respond));
}

void quote_cart(const RouteContext& context, const std::shared_ptr<http::Exchange>& exchange) {
  if (!is_json_body(exchange->request())) return respond_error(*exchange, "unsupported_media_type");
  std::string body = exchange->take_body();
  auto parsed = checkout::parse_quote_request(body);
  json::wipe(body);  // A client may have sent a checkout's body.
  if (const auto* bad = std::get_if<checkout::BadRequest>(&parsed))
    return respond_invalid_body(*exchange, *bad);
  auto& cart = std::get<checkout::CartRequest>(parsed);
  const base::Deadline deadline = context.deadline_after(RouteContext::kPurchaseTimeoutMs);
  run_on_quote_thread(context, exchange, [&context, exchange, deadline, cart = std::move(cart)] {
    if (deadline.passed(context.clock)) return respond_error(*exchange, "overloaded");
    const http::Request& request = exchange->request();
    auto quote =
        context.runner.quote(cart,
                             {.traceparent = request.traceparent,
                              .client_ip = context.trusted_proxies.client_address(request)},
                             context.quote_pool, deadline);
    if (!quote.ok()) return respond_database_error(*exchange, quote.status());
    exchange->respond(response_of(*std::move(quote)));
  });
}

// Looks up a purchase by idempotency key, for a page that was closed before the response arrived.
void report_purchase(const RouteContext& context, const std::shared_ptr<http::Exchange>& exchange) {
  // An expired token must not prevent the recovery of a new one.
  const auto customer_id = authenticate_customer(*exchange, context, TokenPolicy::kIgnoreInvalid);
  if (!customer_id) return;
  run_on_database_thread(context, exchange, [&context, exchange, customer_id = *customer_id] {
    const http::Request& request = exchange->request();
    const checkout::KeyLookup lookup{.idempotency_key = request.header("Idempotency-Key"),
                                     .recovery_secret = request.header("Recovery-Secret"),
                                     .customer_id = customer_id,
                                     .trace_id = telemetry::trace_id(request.traceparent),
                                     .now_ms = context.clock.wall_ms()};
    exchange->respond(response_of(
        checkout::status_by_key(context.pool, context.keys, context.customer_tokens, lookup,
                                context.deadline_after(RouteContext::kPurchaseTimeoutMs))));
  });
}

}  // namespace

void add_checkout_route(http::Router& router, const RouteContext& context) {
  router.add("POST", "/v1/checkout", [&context](const std::shared_ptr<http::Exchange>& exchange) {
    checkout_order(context, exchange);
  });
  router.add("POST", "/v1/quotes", [&context](const std::shared_ptr<http::Exchange>& exchange) {
    quote_cart(context, exchange);
  });
  router.add("GET", "/v1/checkout", [&context](const std::shared_ptr<http::Exchange>& exchange) {
    report_purchase(context, exchange);
  });
}

}  // namespace bookstore::orchestrator
