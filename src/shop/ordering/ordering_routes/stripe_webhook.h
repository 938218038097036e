#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers POST /v1/webhooks/stripe. A signed event only marks its order as due, and the worker
// then reads the payment from Stripe (docs/protocol.md A10). The response is 204 once the mark is
// committed, or at once if the event concerns no order.
void add_stripe_webhook_route(http::Router& router, const RouteContext& context);

// Returns true if `request` is a webhook call with a valid signature.
bool is_from_stripe(const RouteContext& context, const http::Request& request);

}  // namespace bookstore::orchestrator
