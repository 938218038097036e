#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET and POST /admin/v1/vouchers, and GET, PUT and DELETE /admin/v1/vouchers/{id}. The
// audit log records a voucher's id and never its code, because anyone can redeem a code.
void add_voucher_routes(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
