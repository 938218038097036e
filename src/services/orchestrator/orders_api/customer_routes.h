#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the routes that require the customer token from a checkout's 202 response:
// - GET /v1/customers/me/orders lists the customer's orders with their shipping addresses, which
//   GET /v1/orders/{id} never returns.
// - POST /v1/orders/{id}/cancel cancels an order until execution begins (docs/protocol.md E5).
void add_customer_routes(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
