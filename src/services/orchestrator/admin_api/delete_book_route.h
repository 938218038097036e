#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers DELETE /admin/v1/books/{id}, which removes a book from the catalogue.
void add_off_sale_route(AdminRouter& router, const Shop& shop);

}  // namespace bookstore::orchestrator
