#include "orchestrator/orders_api/customer_routes.h"

#include <utility>

#include "checkout/api/response.h"
#include "checkout/submission/review.h"
#include "checkout/validation/step_messages.h"
#include "json/json.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/orders_api/pagination.h"
#include "orders/customer_orders.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using executor_client::AdminResult;

// --- Order history ---

json::Object money_json(const base::Money& money) {
  return {{"currency", money.currency}, {"minor", money.minor}};
}

json::Object destination_json(const orders::ShippingAddress& goes_to) {
  json::Object shown{{"name", goes_to.name}};
  const orders::Address& address = goes_to.address;
  for (const auto& [name, value] :
       {std::pair("line1", &address.line1), std::pair("line2", &address.line2),
        std::pair("city", &address.city), std::pair("region", &address.region),
        std::pair("postal_code", &address.postal_code), std::pair("country", &address.country)}) {
    if (!value->empty()) shown[name] = *value;
  }
  return shown;
}

json::Object customer_order_json(const orders::CustomerOrder& order) {
  json::Array lines;
  for (const orders::Line& line : order.lines) {
    lines.push_back(json::Object{
        {"book_id", line.book_id}, {"title", line.title}, {"quantity", line.quantity}});
  }
  json::Object shown{{"id", order.id.value}, {"status", orders::to_text(order.state)}};
  if (!order.reason.empty()) shown["reason"] = order.reason;
  shown["created_at"] = base::format_rfc3339(order.created_at_ms);
  shown["updated_at"] = base::format_rfc3339(order.updated_at_ms);
  shown["totals"] = {{"grand", money_json(order.total)}};
  shown["lines"] = std::move(lines);
  shown["shipping_address"] = destination_json(order.goes_to);
  shown["links"] = {{"self", checkout::order_path(order.id)}};
  return shown;
}

// Parses the query parameters. If one is invalid, responds with 400 and returns nullopt.
std::optional<orders::CustomerQuery> read_customer_query(http::Exchange& exchange,
                                                         std::string customer_id) {
  orders::CustomerQuery query{.customer_id = std::move(customer_id), .after = ""};
  std::vector<http::ProblemError> errors;
  read_place(exchange.request(), query.after, query.limit, errors);
  if (errors.empty()) return query;
  refuse(exchange, "invalid_parameter", "", std::move(errors));
  return std::nullopt;
}

void list_my_orders(const Shop& shop, const ExchangePtr& exchange, orders::CustomerQuery query) {
  const size_t page = query.limit++;
  auto found = orders::list_customer_orders(shop.pool, query, shop.within(Shop::kReadMs));
  if (!found.ok()) return refuse_read(*exchange, found.status());
  exchange->respond(
      http::json_response(200, order_page(*std::move(found), page, customer_order_json)));
}

// --- Cancellation ---

// Reads the order again and responds with it, so that the response reflects the cancellation.
void answer_canceled(const Shop& shop, const ExchangePtr& exchange, const base::OrderId& order_id,
                     base::Deadline deadline) {
  const auto order = shop.orders.read(order_id, deadline);
  if (!order.ok()) return refuse_read(*exchange, order.status());
  http::Response response{
      200, {{"Content-Type", "application/json"}}, checkout::order_body(*order)};
  response.headers.set("ETag", checkout::order_etag(order->revision));
  exchange->respond(std::move(response));
}

void cancel_in_review(const Shop& shop, const ExchangePtr& exchange,
                      const base::OrderId& order_id) {
  using checkout::ReviewVerdict;
  shop.runner.review({.order_id = order_id,
                      .decision = checkout::ReviewCall::Decision::kCancel,
                      .revision = std::nullopt,
                      .by = "customer",
                      .note = ""},
                     [&shop, exchange, order_id](const absl::StatusOr<ReviewVerdict>& verdict) {
                       if (absl::IsResourceExhausted(verdict.status()))
                         return refuse(*exchange, "overloaded");
                       if (!verdict.ok()) return refuse(*exchange, "outcome_unknown");
                       // The order has just been approved and is being submitted. A retry reaches
                       // the executor.
                       if (*verdict != ReviewVerdict::kDecided)
                         return refuse(*exchange, "outcome_unknown");
                       on_database(shop, exchange, [&shop, exchange, order_id] {
                         answer_canceled(shop, exchange, order_id, shop.within(Shop::kReadMs));
                       });
                     });
}

void cancel_at_executor(const Shop& shop, const ExchangePtr& exchange,
                        const base::OrderId& order_id, base::Deadline deadline) {
  const auto result = shop.executor.cancel_order(
      order_id.value, {.deadline = deadline, .traceparent = exchange->request().traceparent});
  if (absl::IsUnavailable(result.status())) return refuse(*exchange, "no_leader");
  if (!result.ok()) return refuse(*exchange, "outcome_unknown");
  const auto state = checkout::state_of(result->state);
  // The submission is still in flight, so the executor does not have the order yet.
  if (result->kind == AdminResult::Kind::kUnknownOrder || !state)
    return refuse(*exchange, "outcome_unknown");
  if (*state != orders::State::kCanceled) return refuse(*exchange, "too_late_to_cancel");
  const orders::Transition canceled{order_id, *state, result->reason, result->index, result->clock};
  const auto told = shop.orders.project({&canceled, 1}, deadline);
  if (!told.ok()) return refuse_read(*exchange, told.status());
  answer_canceled(shop, exchange, order_id, deadline);
}

void cancel(const Shop& shop, const ExchangePtr& exchange, const base::OrderId& order_id,
            const std::string& customer_id) {
  const auto deadline = shop.within(Shop::kOperatorMs);
  const auto owner = orders::read_customer_id(shop.pool, order_id, deadline);
  if (absl::IsNotFound(owner.status())) return refuse(*exchange, "no_such_order");
  if (!owner.ok()) return refuse_read(*exchange, owner.status());
  if (*owner != customer_id) return refuse(*exchange, "not_your_order");
  const auto order = shop.orders.read(order_id, deadline);
  if (!order.ok()) return refuse_read(*exchange, order.status());
  switch (order->state) {
    case orders::State::kCanceled:  // A retry; the first response may have been lost.
      return answer_canceled(shop, exchange, order_id, deadline);
    case orders::State::kReceived:
      return refuse(*exchange, "outcome_unknown");
    case orders::State::kInReview:
      return cancel_in_review(shop, exchange, order_id);
    case orders::State::kSubmitting:
    case orders::State::kAccepted:
      return cancel_at_executor(shop, exchange, order_id, deadline);
    default:
      return refuse(*exchange, "too_late_to_cancel");
  }
}

}  // namespace

void add_customer_routes(http::Router& router, const Shop& shop) {
  router.add("GET", "/v1/customers/me/orders", [&shop](const ExchangePtr& exchange) {
    auto customer_id = customer_at_the_door(*exchange, shop, Token::kNeeded);
    if (!customer_id) return;
    const auto query = read_customer_query(*exchange, *std::move(customer_id));
    if (!query) return;
    on_database(shop, exchange,
                [&shop, exchange, query = *query] { list_my_orders(shop, exchange, query); });
  });
  router.add("POST", "/v1/orders/{id}/cancel", [&shop](const ExchangePtr& exchange) {
    const auto customer_id = customer_at_the_door(*exchange, shop, Token::kNeeded);
    if (!customer_id) return;
    const auto order_id = base::parse_order_id(exchange->request().path_param("id"));
    if (!order_id) return refuse(*exchange, "no_such_order");
    on_database(shop, exchange,
                [&shop, exchange, order_id = *order_id, customer_id = *customer_id] {
                  cancel(shop, exchange, order_id, customer_id);
                });
  });
}

}  // namespace bookstore::orchestrator
