#pragma once

#include "orchestrator/admin_router.h"
#include "orchestrator/shop.h"

namespace bookstore::orchestrator {

// DELETE /admin/v1/books/{id}: the shop sells this book no longer.
void add_off_sale_route(AdminRouter& router, const Shop& shop);

}  // namespace bookstore::orchestrator
