#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET /v1/covers/{name}, which serves cover images. Responses are cacheable as immutable.
void add_cover_route(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
