#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET /robots.txt (RFC 9309) and GET /sitemap.xml
// (https://www.sitemaps.org/protocol.html), an index of the sitemaps /sitemap.xml?page=N with at
// most 5,000 books each. `context` must outlive the router's server.
void add_sitemap_routes(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
