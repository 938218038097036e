#pragma once

#include <memory>

#include "http/router.h"
#include "orchestrator/middleware/static_files.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers the web pages (docs/adr/0086). The home page and the book pages contain data from the
// catalogue. A path with a trailing slash is redirected, and a browser gets a page with status 404
// for an unknown path. Call it before add_request_limits(). `context` must outlive the router's
// server.
void add_page_routes(http::Router& router, const RouteContext& context,
                     const std::shared_ptr<const WebPages>& pages);

// Middleware that replaces the body of a page's 429 or 503 with the page without data, whose script
// retries. The home page exists even then, so its 503 becomes a 200. Call it after
// add_request_limits().
void add_error_pages(http::Router& router, const RouteContext& context,
                     const std::shared_ptr<const WebPages>& pages);

}  // namespace bookstore::orchestrator
