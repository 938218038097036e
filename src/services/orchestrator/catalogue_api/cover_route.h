#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// GET /v1/covers/{name}: the picture that a book's `cover` names, for ever.
void add_cover_route(http::Router& router, const Shop& shop);

}  // namespace bookstore::orchestrator
