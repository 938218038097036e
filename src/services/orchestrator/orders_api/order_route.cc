#include "orchestrator/orders_api/order_route.h"

#include "base/ids.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {

void add_order_route(http::Router& router, SubscriptionRegistry& subscriptions) {
  router.add("GET", "/v1/orders/{id}",
             [&subscriptions](const std::shared_ptr<http::Exchange>& exchange) {
               auto order_id = base::parse_order_id(exchange->request().path_param("id"));
               if (!order_id) return respond_error(*exchange, "no_such_order");
               subscriptions.poll(exchange, std::move(*order_id));
             });
  router.add("GET", "/v1/orders/{id}/events",
             [&subscriptions](const std::shared_ptr<http::Exchange>& exchange) {
               auto order_id = base::parse_order_id(exchange->request().path_param("id"));
               if (!order_id) return respond_error(*exchange, "no_such_order");
               subscriptions.stream(exchange, std::move(*order_id));
             },
             {"text/event-stream"});
}

}  // namespace bookstore::orchestrator
