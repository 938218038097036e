#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET /v1/shop, which returns the seller, the countries served, the legal pages and the
// payment provider. `context` must outlive the router's server.
void add_shop_route(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
