#include "orchestrator/orders_api/checkout_route.h"

#include "checkout/api/request.h"
#include "checkout/idempotency/status_by_key.h"
#include "json/json.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "telemetry/trace.h"

namespace bookstore::orchestrator {
namespace {

void refuse_body(http::Exchange& exchange, const checkout::BadRequest& bad) {
  refuse(exchange, bad.status == 400 ? "malformed_json" : "validation_failed", bad.detail,
         bad.errors);
}

http::Response response_of(checkout::Answer answer) {
  http::Response response{.status = answer.status};
  for (auto& [name, value] : answer.headers) response.headers.add(name, std::move(value));
  response.body = std::move(answer.body);
  return response;
}

void checkout_order(const Shop& shop, const std::shared_ptr<http::Exchange>& exchange) {
  const http::Request& request = exchange->request();
  if (!is_json_body(request)) {
    return refuse(*exchange, "unsupported_media_type");
  }
  auto customer_id = customer_at_the_door(*exchange, shop, Token::kForgiven);
  if (!customer_id) return;
  std::string body = exchange->take_body();
  auto respond = shop.meter.counted(
      [exchange](checkout::Answer answer) { exchange->respond(response_of(std::move(answer))); });
  if (auto refusal = shop.runner.shed(request.traceparent)) {
    json::wipe(body);
    return respond(*std::move(refusal));
  }
  auto parsed = checkout::parse_request(body);
  json::wipe(body);
  if (const auto* bad = std::get_if<checkout::BadRequest>(&parsed)) {
    return refuse_body(*exchange, *bad);
  }
  shop.runner.run(std::move(std::get<checkout::CheckoutRequest>(parsed)),
                  {std::string(request.header("Idempotency-Key")), request.traceparent,
                   shop.trusted_proxies.client_of(request), *std::move(customer_id)},
                  std::move(respond));
}

// Looks up a purchase by idempotency key, for a page that was closed before the response arrived.
void report_purchase(const Shop& shop, const std::shared_ptr<http::Exchange>& exchange) {
  on_database(shop, exchange, [&shop, exchange] {
    const http::Request& request = exchange->request();
    exchange->respond(response_of(checkout::report_purchase(
        shop.pool, shop.keys, shop.customer_tokens, request.header("Idempotency-Key"),
        telemetry::trace_id(request.traceparent), shop.within(Shop::kReadMs))));
  });
}

}  // namespace

void add_checkout_route(http::Router& router, const Shop& shop) {
  router.add("POST", "/v1/checkout", [&shop](const std::shared_ptr<http::Exchange>& exchange) {
    checkout_order(shop, exchange);
  });
  router.add("GET", "/v1/checkout", [&shop](const std::shared_ptr<http::Exchange>& exchange) {
    report_purchase(shop, exchange);
  });
}

}  // namespace bookstore::orchestrator
