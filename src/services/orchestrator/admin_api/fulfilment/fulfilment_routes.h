#pragma once

#include "fulfilment/plan.h"
#include "orchestrator/admin_api/admin_router.h"

namespace bookstore::orchestrator {

// Registers the operators' routes for shipments, refunds and withdrawals. `context` must outlive
// the router's server.
void add_fulfilment_routes(AdminRouter& router, const RouteContext& context);

// Responds with the rejection's problem, which names the field if the rejection has one.
void respond_rejection(http::Exchange& exchange, const fulfilment::Rejection& rejection);

}  // namespace bookstore::orchestrator
