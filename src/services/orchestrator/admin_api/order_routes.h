#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/admin_api/status_stream.h"

namespace bookstore::orchestrator {

// Registers the admin routes for orders, the cluster status and the event stream. Every action on
// an order is logged with the operator's name.
void add_admin_order_routes(AdminRouter& router, const RouteContext& context,
                            StatusStream& status_stream);

}  // namespace bookstore::orchestrator
