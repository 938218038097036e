#pragma once

#include "json/json.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// GET /admin/v1/policy: what this process does about services that fail, as the file says it and as
// operators have said over it. POST /admin/v1/breakers/{target}/{work}/{mode}: says so over it, for
// the whole shop.
void add_policy_routes(AdminRouter& router, const Shop& shop);

json::Object policy_json(const resilience::PolicyInForce& policies);

}  // namespace bookstore::orchestrator
