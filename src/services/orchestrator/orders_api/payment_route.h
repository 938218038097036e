#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Adds POST /v1/orders/{id}/payment. `context` must outlive the router.
void add_payment_route(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
