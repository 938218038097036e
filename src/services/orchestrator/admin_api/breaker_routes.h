#pragma once

#include "json/json.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the admin routes for the failure policy, which configures circuit breakers and
// fallbacks:
// - GET /admin/v1/policy returns this process's active policy and the operators' breaker overrides.
// - POST /admin/v1/breakers/{target}/{traffic_class}/{mode} stores an override for all processes.
//   `target` is the called service, and `mode` is forced_open, observing or automatic (no
//   override). The traffic class `execution` covers the executor's calls to inventory and payment;
//   for it, the status is 202 instead of 200 if the executor's leader has not confirmed the stored
//   override within 2 s.
void add_breaker_routes(AdminRouter& router, const RouteContext& context);

// Returns the response body of both routes (schema ActivePolicy in openapi.json).
json::Object policy_json(const failure_policy::ActivePolicy& policies);

}  // namespace bookstore::orchestrator
