#include <utility>

#include "checkout/api/cart_json.h"
#include "checkout/api/response.h"
#include "checkout/submission/review.h"
#include "checkout/validation/step_messages.h"
#include "fulfilment/store.h"
#include "orders/cards/card_budget.h"
#include "orders/customer_orders.h"
#include "orders/line_json.h"
#include "orders/routes/order_request.h"
#include "orders/routes/routes.h"
#include "outbox/store.h"
#include "telemetry/throttle.h"

namespace bookstore::order_routes {
namespace {

// --- Order status ---

constexpr api::Route kGetOrder{
    .method = "GET",
    .path = "/v1/orders/{id}",
    .id = "getOrder",
    .tag = "orders",
    .summary = "Get an order",
    .description =
        "Returns the current state of an order. Without the token of the order's customer, the "
        "response has only the status: `id`, `version`, `status`, the two times, `payment.status`, "
        "`fulfilment` and `links`. Responses must not be cached.\n\n"
        "To long-poll, send `Prefer: wait=N` (at most 30 seconds). The response is then delayed "
        "until the order is final, is in review or needs attention. With `If-None-Match`, it is "
        "delayed until the order changes instead. When the wait expires, the request returns the "
        "current state, or 304 if the `ETag` still matches.",
    .caller = api::Caller::kCustomerOrAnyone,
    .limit = api::Limit::kOrder,
    .waits = api::Waits::kIfPreferred,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = {{"id", "OrderId"}, {"If-None-Match"}, {"Prefer"}},
    .responses = {{200, "The order.", "Order", {"ETag", "Cache-Control", "Preference-Applied"}},
                  {.status = 304,
                   .description = "The resource has not changed.",
                   .headers = {"ETag", "Cache-Control"}},
                  {401, "The customer token is invalid or has expired."}},
    .problems = {"customer_token_invalid", "no_such_order"},
};

constexpr api::Route kStreamOrderEvents{
    .method = "GET",
    .path = "/v1/orders/{id}/events",
    .id = "streamOrderEvents",
    .tag = "orders",
    .summary = "Stream order updates",
    .description =
        "Streams an order as Server-Sent Events. The current state is sent immediately and again "
        "after each change. The stream ends when the order reaches a final state.\n\n"
        "Each event's `data` is the body that `GET /v1/orders/{id}` returns with the same "
        "`Authorization` header, and its `id` is the order's version. `EventSource` cannot send "
        "that header, so it receives only the status. A browser's `EventSource` reconnects "
        "automatically and then receives only newer versions.",
    .caller = api::Caller::kCustomerOrAnyone,
    .limit = api::Limit::kOrder,
    .waits = api::Waits::kAlways,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = {{"id", "OrderId"},
                   {"Last-Event-ID", "string",
                    "The last order version that the client received. Browsers send this header "
                    "automatically when they reconnect."}},
    .responses = {{.status = 200,
                   .description = "The event stream.",
                   .schema = "StreamedEvent",
                   .headers = {"X-Accel-Buffering"},
                   .media = {"text/event-stream"}},
                  {204, "The client already has the final event and should not reconnect."},
                  {401, "The customer token is invalid or has expired."},
                  {503,
                   "The service is temporarily unavailable. After this response or a 429 (too many "
                   "streams are open), poll `GET /v1/orders/{id}` instead."}},
    .problems = {"customer_token_invalid", "no_such_order"},
};

using Subscribe = decltype(&SubscriptionRegistry::poll);

api::DeferredResult follow_order(SubscriptionRegistry& subscriptions, Subscribe subscribe,
                                 api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto shopper,
                             api::authenticate_shopper(call, api::TokenPolicy::kOptional));
  const auto start = [=, &subscriptions](api::Call& resumed) -> api::DeferredResult {
    BOOKSTORE_ASSIGN_OR_RETURN(const Viewer viewer, viewer_of_order(resumed, shopper, order_id));
    (subscriptions.*subscribe)(resumed.shared_from_this(), order_id, viewer);
    return api::Deferred();
  };
  if (shopper.linked_order.id.value.empty()) return start(call);  // Does not block.
  return call.dispatch(start);
}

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
    lines.push_back(orders::ordered_book_json(line));
    lines.back().as_object()["quantity"] = line.quantity;
  }
  json::Object object{{"id", order.id.value}, {"status", orders::to_text(order.state)}};
  if (!order.reason.empty()) object["reason"] = orders::reason_for_buyer(order.reason);
  if (order.damaged) object["damaged"] = true;
  object["created_at"] = base::format_rfc3339(order.created_at_ms);
  object["updated_at"] = base::format_rfc3339(order.updated_at_ms);
  object["fulfilment"] = {{"status", checkout::fulfilment_status(order.state, order.fulfilment)}};
  checkout::add_totals(object, order.lines, order.total, order.terms);
  object["lines"] = std::move(lines);
  object["shipping_address"] = destination_json(order.destination);
  object["links"] = {{"self", checkout::order_path(order.id)}};
  return object;
}

absl::StatusOr<json::Object> read_order_history(const api::Shopper& shopper,
                                                orders::CustomerQuery query, api::Call& call) {
  if (!shopper.linked_order.id.value.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto access,
                               require_link_access(call, shopper, /*requested=*/{}));
    query.email = access.email;
  }
  const size_t page_size = query.limit++;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto found,
                             orders::list_customer_orders(call.pool(), query, call.deadline()));
  const auto cursor_of = [](const auto& order) { return order.id.value; };
  return api::page(found, page_size, cursor_of, customer_order_json);
}

constexpr api::Route kListMyOrders{
    .method = "GET",
    .path = "/v1/customers/me/orders",
    .id = "listMyOrders",
    .tag = "orders",
    .summary = "List the customer's orders",
    .description =
        "Returns the authenticated customer's orders, newest first. Each includes its shipping "
        "address, which `GET /v1/orders/{id}` never returns. Rejected checkout requests are not "
        "listed.",
    .caller = api::Caller::kCustomer,
    .limit = api::Limit::kOrder,
    .dispatch = api::Dispatch::kCustomer,
    .starts_on_http_thread = true,
    .parameters = {api::page_limit(100, 20, "The maximum number of orders per page."),
                   {"cursor", "OrderId", "The `next_cursor` of the previous page."}},
    .responses = {{200, "A page of results.", "CustomerOrderPage"}},
};

api::DeferredResult list_my_orders(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto shopper,
                             api::authenticate_shopper(call, api::TokenPolicy::kRequired));
  orders::CustomerQuery query{.customer_id = shopper.customer_id, .after = ""};
  std::vector<http::ProblemError> errors;
  parse_pagination(call, query.after, query.limit, errors);
  if (!errors.empty()) return api::problem("invalid_parameter", "", errors);
  return call.dispatch(std::bind_front(read_order_history, shopper, query));
}

// --- Cancellation (docs/protocol.md A9, E5, B7) ---

// Only an operator can end the state needs_attention.
constexpr base::DurationMs kNeedsAttentionRetryMs = 60'000;

// An order that awaited its payment is canceled by rejecting it (docs/protocol.md A9), and a
// completed one by refunding it (B7).
bool counts_as_canceled(const orders::Order& order) {
  return order.state == orders::State::kCanceled || order.fulfilment == "canceled" ||
         (order.state == orders::State::kRejected && order.pay_until_ms &&
          order.reason != orders::kReasonLost);
}

// Reads the order again, so that the response reflects the cancellation.
api::Result canceled_order_response(orders::Store& store, const Viewer& viewer,
                                    const ids::OrderId& order_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order, store.read(order_id, deadline));
  // A new cluster may have taken the order over before the cancellation reached its row.
  if (!counts_as_canceled(order)) return api::problem("outcome_unknown");
  http::Response response{200, {{"Content-Type", "application/json"}}, viewer.body_of(order)};
  response.headers.set("ETag", checkout::order_etag(order.revision));
  return response;
}

api::Deferred cancel_in_review(const Services& services, const Viewer& viewer,
                               const ids::OrderId& order_id, api::Call& call) {
  using checkout::ReviewResult;
  const auto finish = [&store = services.orders, viewer, order_id](api::Call& resumed) {
    return canceled_order_response(store, viewer, order_id, resumed.deadline());
  };
  services.runner.review(
      {.order_id = order_id,
       .decision = checkout::ReviewRequest::Decision::kCancel,
       .revision = std::nullopt,
       .by = "customer",
       .note = "",
       .traceparent = call.request().traceparent},
      [pending = call.shared_from_this(), finish](const absl::StatusOr<ReviewResult>& verdict) {
        if (absl::IsResourceExhausted(verdict.status()))
          return pending->reply(api::problem("overloaded"));
        // Another verdict means that the order has just been approved and is being submitted. A
        // retry reaches the executor.
        if (!verdict.ok() || *verdict != ReviewResult::kDecided)
          return pending->reply(api::problem("outcome_unknown"));
        pending->dispatch(finish);
      });
  return {};
}

absl::Status cancel_at_executor(const Services& services, const ids::OrderId& order_id,
                                base::Deadline deadline, api::Call& call) {
  const auto result = services.executor.cancel_order(
      order_id.value, {.deadline = deadline, .traceparent = call.request().traceparent});
  if (absl::IsUnavailable(result.status())) return api::problem("no_leader");
  if (absl::IsFailedPrecondition(result.status())) return api::problem("checkout_closed");
  if (!result.ok()) return api::problem("outcome_unknown");
  const auto state = checkout::state_of(result->state());
  // The submission is still in flight, so the executor does not have the order yet.
  if (result->outcome() == contracts::executor::ADMIN_OUTCOME_UNKNOWN_ORDER || !state)
    return api::problem("outcome_unknown");
  if (*state == orders::State::kFailed) return api::problem("too_late_to_cancel");
  // This includes an order that has completed in the log but not yet in its row.
  if (*state != orders::State::kCanceled) return api::problem("order_executing");
  const orders::Transition canceled{order_id, *state, result->reason(), result->index(),
                                    result->clock()};
  return services.orders.project({&canceled, 1}, deadline).status();
}

// Cancels an order that is not in review.
absl::Status cancel_by_state(const Services& services, const orders::Order& order,
                             base::Deadline deadline, api::Call& call) {
  switch (order.state) {
    case orders::State::kAwaitingPayment:
      // If the order has just moved on, the next read yields `outcome_unknown` and a retry finds
      // its new state.
      if (services.runner.cancel_payment(order.id, deadline).ok()) return absl::OkStatus();
      return api::problem("outcome_unknown");
    case orders::State::kReceived:
      return api::problem("outcome_unknown");
    case orders::State::kSubmitting:
    case orders::State::kAccepted:
      return cancel_at_executor(services, order.id, deadline, call);
    case orders::State::kExecuting:
      return api::problem("order_executing");
    case orders::State::kNeedsAttention:
      return api::problem("order_executing", "", {}, kNeedsAttentionRetryMs);
    case orders::State::kCompleted: {
      BOOKSTORE_ASSIGN_OR_RETURN(const auto outcome,
                                 fulfilment::cancel_by_buyer(call.pool(), order.id, deadline));
      return outcome.rejection ? api::problem(outcome.rejection->problem) : absl::OkStatus();
    }
    default:
      return api::problem("too_late_to_cancel");
  }
}

api::DeferredResult cancel_own_order(const Services& services, const api::Shopper& shopper,
                                     const ids::OrderId& order_id, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Viewer viewer, viewer_of_order(call, shopper, order_id));
  const base::Deadline deadline = call.deadline();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order,
                             or_no_such_order(services.orders.read(order_id, deadline)));
  if (!viewer.owns(order)) return api::problem("not_your_order");
  // A retry finds the order canceled; the first response may have been lost.
  if (!counts_as_canceled(order)) {
    if (order.state == orders::State::kInReview)
      return cancel_in_review(services, viewer, order_id, call);
    BOOKSTORE_RETURN_IF_ERROR(cancel_by_state(services, order, deadline, call));
  }
  call.reply(canceled_order_response(services.orders, viewer, order_id, deadline));
  return api::Deferred();
}

constexpr api::Route kCancelOrder{
    .method = "POST",
    .path = "/v1/orders/{id}/cancel",
    .id = "cancelOrder",
    .tag = "orders",
    .summary = "Cancel an order",
    .description =
        "Cancels an order until its first shipment. Before its execution, the card is not charged. "
        "A completed order is refunded in full and restocked; its `status` stays `completed` and "
        "its `fulfilment.status` becomes `canceled`. An order that awaits its payment ends as "
        "`rejected` with the reason `payment_abandoned`, so that its key can be used again. Only "
        "the customer who placed the order can cancel it. The request is idempotent, and its body "
        "is ignored.",
    .caller = api::Caller::kCustomer,
    .limit = api::Limit::kOrder,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = {{"id", "OrderId"}},
    .responses = {{200,
                   "The order is canceled, is being refunded, or was rejected after it had awaited "
                   "its payment.",
                   "Order",
                   {"ETag"}},
                  {409,
                   "`order_executing`: retry after the delay in `Retry-After`. "
                   "`too_late_to_cancel`: the order has been shipped, or has ended without a sale. "
                   "With the other codes, the buyer must contact the shop."},
                  {503,
                   "The service is temporarily unavailable. Retry after the delay in "
                   "`Retry-After`. `outcome_unknown` means that the order is still being "
                   "submitted, or that the cancellation was not confirmed."}},
    .problems = {"not_your_order", "no_such_order", "order_executing", "too_late_to_cancel",
                 "order_disputed", "action_refused", "no_leader", "checkout_closed",
                 "outcome_unknown"},
};

api::DeferredResult cancel_order(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto shopper,
                             api::authenticate_shopper(call, api::TokenPolicy::kRequired));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  return call.dispatch(std::bind_front(cancel_own_order, services, shopper, order_id));
}

// --- Order links (ADR 95) ---

// Counted over the lifetime of a link, so an address that has reached the limit has valid links.
constexpr int64_t kLinksPerAddressMax = 5;

absl::Status queue_link_if_allowed(const api::Call& call, const std::string& email) {
  const auto deadline = call.deadline();
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto recipient,
      orders::find_link_recipient(call.pool(), email, keys::kOrderLinkLifetimeMs, deadline));
  if (!recipient || recipient->recent_links >= kLinksPerAddressMax) return absl::OkStatus();
  return outbox::queue_order_link(call.pool(), recipient->newest_order, deadline);
}

constexpr api::Route kRequestOrderLink{
    .method = "POST",
    .path = "/v1/order-links",
    .id = "requestOrderLink",
    .tag = "orders",
    .summary = "Request a link to one's orders by e-mail",
    .description =
        "If orders were placed with the address, the shop sends it a link whose token gives access "
        "to those orders for 24 hours. The response is sent before the address is looked up, so it "
        "reveals nothing about it. An address receives at most one link per five-minute period and "
        "five in 24 hours; further requests are ignored. An address whose orders are all rejected "
        "or await their payment receives none.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kOrderLink,
    .dispatch = api::Dispatch::kCustomer,
    .starts_on_http_thread = true,
    .body = {"OrderLinkRequest"},
    .responses = {{202, "The request was received.", "EmptyObject"},
                  {400, "The body is not valid JSON."},
                  {422, "The body is invalid."},
                  {503, "The service is overloaded. Retry after the delay in `Retry-After`."}},
    .problems = {"malformed_json", "unsupported_media_type", "validation_failed"},
};

api::DeferredResult request_order_link(api::Call& call) {
  std::string email;
  const auto read = [&](checkout::FieldReader& body) { email = checkout::read_email(body); };
  BOOKSTORE_RETURN_IF_ERROR(read_body_fields(call, read));
  return call.dispatch([email](api::Call& resumed) {
    // The response precedes the lookup, so that its status and timing reveal nothing.
    resumed.reply(json::Object());
    if (const absl::Status queued = queue_link_if_allowed(resumed, email); !queued.ok()) {
      telemetry::Throttle("order_link_failed", "", 5'000)
          .log(telemetry::Level::kWarning, {{"reason", base::describe(queued)}});
    }
    return api::Deferred();
  });
}

}  // namespace

void add_customer_routes(api::Routes& routes, const Services& services) {
  const auto subscriptions = std::ref(services.subscriptions);
  routes.add(kGetOrder, follow_order, subscriptions, &SubscriptionRegistry::poll);
  routes.add(kStreamOrderEvents, follow_order, subscriptions, &SubscriptionRegistry::stream);
  routes.add(kListMyOrders, list_my_orders);
  routes.add(kCancelOrder, cancel_order, services);
  routes.add(kRequestOrderLink, request_order_link);
}

}  // namespace bookstore::order_routes
