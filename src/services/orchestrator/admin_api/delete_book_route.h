#pragma once

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// DELETE /admin/v1/books/{id}: the shop sells this book no longer.
void add_off_sale_route(AdminRouter& router, const Shop& shop);

}  // namespace bookstore::orchestrator
