#pragma once

#include "http/body_limit_override.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers POST /admin/v1/catalogue/import, which imports books and stock from a file like
// `./bookstore import` and responds with a report, and GET /admin/v1/catalogue/export. With
// dry_run=true an import changes nothing. A process runs one of the two at a time; a second request
// gets 503.
void add_import_route(AdminRouter& router, const RouteContext& context);

// Maximum size of an imported file, in bytes.
inline constexpr size_t kImportBytesMax = 4 << 20;
// Returns a rule for the HTTP server that raises the body limit to kImportBytesMax for imports of
// books and of fraud labels by an authorised operator. The rule refers to `context`.
http::BodyLimitOverride import_body_rule(const RouteContext& context);

}  // namespace bookstore::orchestrator
