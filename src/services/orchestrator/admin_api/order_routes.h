#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/admin_api/status_stream.h"

namespace bookstore::orchestrator {

// Registers the admin routes for orders, the cluster status and the event stream. Every action on
// an order is logged with the operator's name.
void add_admin_routes(AdminRouter& router, const Shop& shop, PlatformWatch& overview);

}  // namespace bookstore::orchestrator
