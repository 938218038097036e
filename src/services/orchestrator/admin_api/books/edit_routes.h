#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers POST /admin/v1/books, which adds a book, and GET, PUT and DELETE /admin/v1/books/{id},
// which read, replace and remove one.
void add_book_edit_routes(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
