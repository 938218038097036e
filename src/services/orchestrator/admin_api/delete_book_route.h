#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers DELETE /admin/v1/books/{id}, which removes a book from the catalogue. Responds with
// 204, or 404 for an unknown book.
void add_delete_book_route(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
