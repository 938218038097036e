#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers POST /admin/v1/orders/{id}/sandbox, which simulates a refund or dispute event at the
// sandbox provider and then requests a refund sync, as the provider's webhook would. With Stripe it
// returns 409 `action_refused`.
void add_sandbox_route(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
