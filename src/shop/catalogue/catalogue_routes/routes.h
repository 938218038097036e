#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET /v1/books (listing and search) and GET /v1/books/{id}.
void add_book_routes(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
