#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// GET /v1/books and /v1/books/{id}.
void add_book_routes(http::Router& router, const Shop& shop);

}  // namespace bookstore::orchestrator
