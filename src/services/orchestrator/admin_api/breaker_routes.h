#pragma once

#include "json/json.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the admin routes for the failure policy:
// - GET /admin/v1/policy returns this process's active policy and the breaker overrides.
// - POST /admin/v1/breakers/{target}/{traffic_class}/{mode} stores a breaker override for all
//   processes. The status is 202 instead of 200 if an override of execution traffic is stored but
//   not yet confirmed by the executor leader.
void add_breaker_routes(AdminRouter& router, const RouteContext& context);

// Returns the response body of both routes (schema ActivePolicy in openapi.json).
json::Object policy_json(const resilience::ActivePolicy& policies);

}  // namespace bookstore::orchestrator
