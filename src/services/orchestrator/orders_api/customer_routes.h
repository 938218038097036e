#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the routes that require the customer token, the bearer token from a checkout's 202
// response, or the token of an order link:
// - GET /v1/customers/me/orders lists the customer's orders with their shipping addresses, which
//   GET /v1/orders/{id} never returns.
// - POST /v1/orders/{id}/cancel cancels an order until its first shipment (docs/protocol.md A9, E5,
//   B7). While the order executes, it responds with 409 `order_executing`, which can be retried.
void add_customer_routes(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
