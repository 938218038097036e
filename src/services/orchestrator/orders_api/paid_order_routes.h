#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the buyer's routes for a completed order. Each requires the token of the order's
// customer or of an order link.
// - GET /v1/orders/{id}/fulfilment returns its shipments, refunds and withdrawal.
// - POST /v1/orders/{id}/withdrawal declares a withdrawal from the purchase.
// - GET /v1/orders/{id}/receipt returns the receipt. POST does the same for an HTML form, which
//   sends the token in its body (RFC 6750, 2.2) because a browser tab cannot send a header.
void add_paid_order_routes(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
