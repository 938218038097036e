#pragma once

#include "http/body_rule.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// POST /admin/v1/catalogue/import: a bookseller's table, as `./bookstore import` takes it. With
// dry_run=true all is told and nothing changed.
void add_import_route(AdminRouter& router, const Shop& shop);

// Such a table may be larger than any other body, if an operator sends it.
inline constexpr size_t kImportBytesMax = 4 << 20;
http::BodyRule import_body_rule(const Shop& shop);

}  // namespace bookstore::orchestrator
