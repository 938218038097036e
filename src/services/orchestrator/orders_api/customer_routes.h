#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// What only the customer of an order may do, who shows the token of its 202: GET
// /v1/customers/me/orders, with the addresses that a link to an order never shows, and POST
// /v1/orders/{id}/cancel, which counts until execution begins (docs/protocol.md E5).
void add_customer_routes(http::Router& router, const Shop& shop);

}  // namespace bookstore::orchestrator
