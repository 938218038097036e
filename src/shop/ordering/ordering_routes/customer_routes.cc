#include "orchestrator/orders_api/customer_routes.h"

#include <utility>

#include "checkout/api/cart_json.h"
#include "checkout/api/response.h"
#include "checkout/submission/review.h"
#include "checkout/validation/step_messages.h"
#include "fulfilment/store.h"
#include "json/json.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/orders_api/pagination.h"
#include "orders/cards/card_budget.h"
#include "orders/customer_orders.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

// --- Order history ---

json::Object destination_json(const orders::ShippingAddress& destination) {
  json::Object object{{"name", destination.name}};
  const orders::Address& address = destination.address;
  for (const auto& [name, value] :
       {std::pair("line1", &address.line1), std::pair("line2", &address.line2),
        std::pair("city", &address.city), std::pair("region", &address.region),
        std::pair("postal_code", &address.postal_code), std::pair("country", &address.country)}) {
    if (!value->empty()) object[name] = *value;
  }
  // The schema requires these, also of a damaged address.
  for (const char* name : {"line1", "country"}) object.emplace(name, "");
  return object;
}

json::Object customer_order_json(const orders::CustomerOrder& order) {
  json::Array lines;
  for (const orders::Line& line : order.lines) {
    lines.push_back(json::Object{
        {"book_id", line.book_id}, {"title", line.title}, {"quantity", line.quantity}});
    if (line.condition != "new") lines.back().as_object()["condition"] = line.condition;
  }
  json::Object object{{"id", order.id.value}, {"status", orders::to_text(order.state)}};
  if (!order.reason.empty()) object["reason"] = orders::reason_for_buyer(order.reason);
  if (order.damaged) object["damaged"] = true;
  object["created_at"] = base::format_rfc3339(order.created_at_ms);
  object["updated_at"] = base::format_rfc3339(order.updated_at_ms);
  object["fulfillment"] = {{"status", checkout::fulfillment_status(order.state, order.fulfilment)}};
  checkout::add_totals(object, order.lines, order.total, order.terms);
  object["lines"] = std::move(lines);
  object["shipping_address"] = destination_json(order.destination);
  object["links"] = {{"self", checkout::order_path(order.id)}};
  return object;
}

// Parses the query parameters. If one is invalid, responds with 400 and returns nullopt.
std::optional<orders::CustomerQuery> read_customer_query(http::Exchange& exchange,
                                                         std::string customer_id) {
  orders::CustomerQuery query{.customer_id = std::move(customer_id), .after = ""};
  std::vector<http::ProblemError> errors;
  parse_pagination(exchange.request(), query.after, query.limit, errors);
  if (errors.empty()) return query;
  respond_error(exchange, "invalid_parameter", "", std::move(errors));
  return std::nullopt;
}

void list_my_orders(const RouteContext& context, const ExchangePtr& exchange,
                    const Shopper& shopper, orders::CustomerQuery query) {
  if (!shopper.linked_order.value.empty()) {
    const auto access = require_link_access(*exchange, context, shopper, /*requested=*/{});
    if (!access) return;
    query.email = access->email;
  }
  const size_t page_size = query.limit++;
  auto found = orders::list_customer_orders(
      context.pool, query, context.deadline_after(RouteContext::kPurchaseTimeoutMs));
  if (!found.ok()) return respond_database_error(*exchange, found.status());
  exchange->respond(
      http::json_response(200, order_page(*std::move(found), page_size, customer_order_json)));
}

// --- Cancellation ---

// Only an operator can end the state needs_attention.
constexpr base::DurationMs kNeedsAttentionRetryMs = 60'000;

// An order that awaited its payment is canceled by rejecting it (docs/protocol.md A9), and a
// completed one by refunding it (B7).
bool counts_as_canceled(const orders::Order& order) {
  return order.state == orders::State::kCanceled || order.fulfilment == "canceled" ||
         (order.state == orders::State::kRejected && order.pay_until_ms &&
          order.reason != orders::kReasonLost);
}

// Reads the order again and responds with it, so that the response reflects the cancellation.
void respond_with_canceled_order(const RouteContext& context, const ExchangePtr& exchange,
                                 const Viewer& viewer, const ids::OrderId& order_id,
                                 base::Deadline deadline) {
  const auto order = context.orders.read(order_id, deadline);
  if (!order.ok()) return respond_database_error(*exchange, order.status());
  // A new cluster may have taken the order over before the cancellation reached its row.
  if (!counts_as_canceled(*order)) return respond_error(*exchange, "outcome_unknown");
  http::Response response{200, {{"Content-Type", "application/json"}}, viewer.body_of(*order)};
  response.headers.set("ETag", checkout::order_etag(order->revision));
  exchange->respond(std::move(response));
}

void cancel_in_review(const RouteContext& context, const ExchangePtr& exchange,
                      const Viewer& viewer, const ids::OrderId& order_id) {
  using checkout::ReviewResult;
  context.runner.review(
      {.order_id = order_id,
       .decision = checkout::ReviewRequest::Decision::kCancel,
       .revision = std::nullopt,
       .by = "customer",
       .note = "",
       .traceparent = exchange->request().traceparent},
      [&context, exchange, viewer, order_id](const absl::StatusOr<ReviewResult>& verdict) {
        if (absl::IsResourceExhausted(verdict.status()))
          return respond_error(*exchange, "overloaded");
        if (!verdict.ok()) return respond_error(*exchange, "outcome_unknown");
        // The order has just been approved and is being submitted. A retry reaches
        // the executor.
        if (*verdict != ReviewResult::kDecided) return respond_error(*exchange, "outcome_unknown");
        run_on_database_thread(context, exchange, [&context, exchange, viewer, order_id] {
          respond_with_canceled_order(context, exchange, viewer, order_id,
                                      context.deadline_after(RouteContext::kPurchaseTimeoutMs));
        });
      });
}

void cancel_at_executor(const RouteContext& context, const ExchangePtr& exchange,
                        const Viewer& viewer, const ids::OrderId& order_id,
                        base::Deadline deadline) {
  const auto result = context.executor.cancel_order(
      order_id.value, {.deadline = deadline, .traceparent = exchange->request().traceparent});
  if (absl::IsUnavailable(result.status())) return respond_error(*exchange, "no_leader");
  if (absl::IsFailedPrecondition(result.status()))
    return respond_error(*exchange, "checkout_closed");
  if (!result.ok()) return respond_error(*exchange, "outcome_unknown");
  const auto state = checkout::state_of(result->state());
  // The submission is still in flight, so the executor does not have the order yet.
  if (result->outcome() == contracts::executor::ADMIN_OUTCOME_UNKNOWN_ORDER || !state)
    return respond_error(*exchange, "outcome_unknown");
  if (*state == orders::State::kFailed) return respond_error(*exchange, "too_late_to_cancel");
  // This includes an order that has completed in the log but not yet in its row.
  if (*state != orders::State::kCanceled) return respond_error(*exchange, "order_executing");
  const orders::Transition canceled{order_id, *state, result->reason(), result->index(),
                                    result->clock()};
  const auto projected = context.orders.project({&canceled, 1}, deadline);
  if (!projected.ok()) return respond_database_error(*exchange, projected.status());
  respond_with_canceled_order(context, exchange, viewer, order_id, deadline);
}

void cancel_after_payment(const RouteContext& context, const ExchangePtr& exchange,
                          const Viewer& viewer, const ids::OrderId& order_id,
                          base::Deadline deadline) {
  const auto outcome = fulfilment::cancel_by_buyer(context.pool, order_id, deadline);
  if (!outcome.ok()) return respond_database_error(*exchange, outcome.status());
  if (outcome->rejection) return respond_error(*exchange, outcome->rejection->problem);
  respond_with_canceled_order(context, exchange, viewer, order_id, deadline);
}

void cancel(const RouteContext& context, const ExchangePtr& exchange, const ids::OrderId& order_id,
            const Shopper& shopper) {
  const auto viewer = viewer_of_order(*exchange, context, shopper, order_id);
  if (!viewer) return;
  const auto deadline = context.deadline_after(RouteContext::kPurchaseTimeoutMs);
  const auto order = context.orders.read(order_id, deadline);
  if (absl::IsNotFound(order.status())) return respond_error(*exchange, "no_such_order");
  if (!order.ok()) return respond_database_error(*exchange, order.status());
  if (!viewer->owns(*order)) return respond_error(*exchange, "not_your_order");
  // A retry; the first response may have been lost.
  if (counts_as_canceled(*order))
    return respond_with_canceled_order(context, exchange, *viewer, order_id, deadline);
  switch (order->state) {
    case orders::State::kAwaitingPayment: {
      const auto canceled = context.runner.cancel_payment(order_id, deadline);
      if (!canceled.ok()) return respond_error(*exchange, "outcome_unknown");
      // If the order has just moved on, this yields `outcome_unknown` and a retry finds its new
      // state.
      return respond_with_canceled_order(context, exchange, *viewer, order_id, deadline);
    }
    case orders::State::kReceived:
      return respond_error(*exchange, "outcome_unknown");
    case orders::State::kInReview:
      return cancel_in_review(context, exchange, *viewer, order_id);
    case orders::State::kSubmitting:
    case orders::State::kAccepted:
      return cancel_at_executor(context, exchange, *viewer, order_id, deadline);
    case orders::State::kExecuting:
      return respond_error(*exchange, "order_executing");
    case orders::State::kNeedsAttention:
      return exchange->respond(
          error_response(*exchange, "order_executing", "", {}, kNeedsAttentionRetryMs));
    case orders::State::kCompleted:
      return cancel_after_payment(context, exchange, *viewer, order_id, deadline);
    default:
      return respond_error(*exchange, "too_late_to_cancel");
  }
}

}  // namespace

void add_customer_routes(http::Router& router, const RouteContext& context) {
  router.add("GET", "/v1/customers/me/orders", [&context](const ExchangePtr& exchange) {
    const auto shopper = authenticate_shopper(*exchange, context, TokenPolicy::kRequired);
    if (!shopper) return;
    const auto query = read_customer_query(*exchange, shopper->customer_id);
    if (!query) return;
    run_on_database_thread(context, exchange, [&context, exchange, shopper, query] {
      list_my_orders(context, exchange, *shopper, *query);
    });
  });
  router.add("POST", "/v1/orders/{id}/cancel", [&context](const ExchangePtr& exchange) {
    const auto shopper = authenticate_shopper(*exchange, context, TokenPolicy::kRequired);
    if (!shopper) return;
    const auto order_id = ids::parse_order_id(exchange->request().path_param("id"));
    if (!order_id) return respond_error(*exchange, "no_such_order");
    run_on_database_thread(context, exchange, [&context, exchange, order_id, shopper] {
      cancel(context, exchange, *order_id, *shopper);
    });
  });
}

}  // namespace bookstore::orchestrator
