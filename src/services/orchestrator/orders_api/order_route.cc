#include "orchestrator/orders_api/order_route.h"

#include "ids/ids.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

using Subscribe = void (SubscriptionRegistry::*)(std::shared_ptr<http::Exchange>, ids::OrderId,
                                                 Viewer);

http::Handler subscription_handler(const RouteContext& context, SubscriptionRegistry& subscriptions,
                                   Subscribe subscribe) {
  return [&context, &subscriptions, subscribe](const std::shared_ptr<http::Exchange>& exchange) {
    const auto order_id = ids::parse_order_id(exchange->request().path_param("id"));
    if (!order_id) return respond_error(*exchange, "no_such_order");
    const auto shopper = authenticate_shopper(*exchange, context, TokenPolicy::kOptional);
    if (!shopper) return;
    const auto start = [&context, &subscriptions, subscribe, exchange, order_id, shopper] {
      const auto viewer = viewer_of_order(*exchange, context, *shopper, *order_id);
      if (viewer) (subscriptions.*subscribe)(exchange, *order_id, *viewer);
    };
    if (shopper->linked_order.value.empty()) return start();  // Does not block.
    run_on_database_thread(context, exchange, start);
  };
}

}  // namespace

void add_order_route(http::Router& router, const RouteContext& context,
                     SubscriptionRegistry& subscriptions) {
  router.add("GET", "/v1/orders/{id}",
             subscription_handler(context, subscriptions, &SubscriptionRegistry::poll));
  router.add("GET", "/v1/orders/{id}/events",
             subscription_handler(context, subscriptions, &SubscriptionRegistry::stream),
             {"text/event-stream"});
}

}  // namespace bookstore::orchestrator
