#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the read-only routes of the owner's day: the tasks, the orders to pack, pick lists,
// packing slips, receipts and the sales export. `context` must outlive the router's server.
void add_packing_routes(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
