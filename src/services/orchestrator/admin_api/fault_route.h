#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET and POST /admin/v1/play, the fault injection API of a platform started with `up
// --play`. The supervisor owns the processes, so requests are forwarded to it at
// `context.fault_server` ("SECRET@127.0.0.1:PORT"). If that is empty, both routes return 403
// `not_for_breaking`.
void add_fault_route(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
