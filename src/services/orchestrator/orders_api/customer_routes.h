#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the routes that require the customer token, the bearer token from a checkout's 202
// response:
// - GET /v1/customers/me/orders lists the customer's orders with their shipping addresses, which
//   GET /v1/orders/{id} never returns.
// - POST /v1/orders/{id}/cancel cancels an order until the executor begins to reserve its stock and
//   payment (docs/protocol.md E5). After that it responds with 409 `too_late_to_cancel`.
void add_customer_routes(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
