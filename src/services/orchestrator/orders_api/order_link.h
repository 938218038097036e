#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers POST /v1/order-links, which queues an e-mail with a link to all orders of one address
// (ADR 95). Neither the response nor its duration depends on whether the address has orders.
void add_order_link_route(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
