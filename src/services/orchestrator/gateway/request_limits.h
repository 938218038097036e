#pragma once

#include <functional>

#include "api/call.h"
#include "orchestrator/gateway/limit_options.h"
#include "orchestrator/gateway/operator_auth.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// Returns `handler` behind the limits that the entry's route declares.
using RequestLimits =
    std::function<http::Handler(const api::Routes::Entry&, http::Handler handler)>;

// Returns middleware whose routes share one set of limits (docs/adr/0060). It runs on the HTTP
// thread.
//
// - A request that exceeds its client's rate gets 429 `rate_limited` with Retry-After.
// - So does a request whose client has used up its processing time for that kind of request.
// - Requests beyond a client's concurrency wait for at most two seconds, and then get that 429.
// - Without a free stream slot, an event stream gets that 429 and a long poll responds immediately.
// - If only the reserved connections are left, a request gets 503 `overloaded`.
//
// A client is an IPv4 address or an IPv6 /64 network. Loopback addresses are exempt from the limits
// per client, and operators and Stripe's signed webhook calls from all limits. `metrics` must
// outlive the router's server.
RequestLimits make_request_limits(const LimitOptions& options, const Authentication& auth,
                                  telemetry::Registry& metrics);

}  // namespace bookstore::orchestrator
