#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// Middleware that applies `context.limits` to every route under /v1 and /admin, and to the pages
// and sitemaps that read the catalogue (docs/adr/0060). It
// runs on the HTTP thread. Call it after add_routes(), so that a rejected request causes no other
// work.
//
// - A request that exceeds its client's rate gets 429 `rate_limited` with Retry-After.
// - Requests beyond a client's concurrency wait for at most two seconds, and then get that 429.
// - Without a free stream slot, an event stream gets that 429 and a long poll responds immediately.
// - If only the reserved connections are left, a request gets 503 `overloaded`.
//
// A client is an IPv4 address or an IPv6 /64 network. Loopback addresses are exempt from the limits
// per client, and operators and Stripe's signed webhook calls from all limits. `context` and
// `metrics` must outlive the router's server.
void add_request_limits(http::Router& router, const RouteContext& context,
                        telemetry::Registry& metrics);

}  // namespace bookstore::orchestrator
