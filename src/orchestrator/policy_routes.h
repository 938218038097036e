#pragma once

#include "http/router.h"
#include "orchestrator/shop.h"

namespace bookstore::orchestrator {

// GET /admin/v1/policy: what this process does about services that fail, as the file says it and as
// operators have said over it. POST /admin/v1/breakers/{target}/{work}/{mode}: says so over it,
// to this process or, about execution, to the executors.
void add_policy_routes(http::Router& router, const Shop& shop);

}  // namespace bookstore::orchestrator
