#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the checkout routes:
// - POST /v1/checkout validates the media type and body, passes the order to checkout::Runner and
//   returns its response. The raw body contains card data and is wiped before the order runs.
// - POST /v1/quotes prices a cart and stores nothing.
// - GET /v1/checkout returns the status of a purchase by its Idempotency-Key, and its details only
//   to the buyer (checkout/idempotency/status_by_key.h).
void add_checkout_route(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
