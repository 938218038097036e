#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/admin_api/status_stream.h"

namespace bookstore::orchestrator {

// Registers these routes under /admin/v1:
// - GET /orders and /orders/{id} list and show orders.
// - POST /orders/{id}/approve and /decline decide an order that awaits manual review.
// - POST /orders/{id}/retry and /abort send that command to the executor; abort requires a reason.
// - POST /orders/{id}/resolve ends a payment with a wrong capture.
// - GET /cluster returns the executor cluster's status, and GET /events serves `status_stream`.
//
// Every action on an order is logged with the operator's name.
void add_admin_order_routes(AdminRouter& router, const RouteContext& context,
                            StatusStream& status_stream);

}  // namespace bookstore::orchestrator
