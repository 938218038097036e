#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET and POST /admin/v1/faults, the fault injection API that `./bookstore up
// --fault-injection` enables. Requests are forwarded to the supervisor, which owns the service
// processes, at --fault-server ("SECRET@127.0.0.1:PORT"). If that is empty, both routes
// return 403 with the code `not_for_breaking` (fault injection is disabled).
void add_fault_route(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
