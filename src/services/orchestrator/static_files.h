#pragma once

#include <filesystem>

#include "absl/status/statusor.h"
#include "api/call.h"
#include "catalogue/routes/storefront.h"

namespace bookstore::orchestrator {

// Registers routes for the static files of the web build, and returns its pages. The build lists
// both in FOLDER/routes.json:
//
//   {"headers": {"Referrer-Policy": "same-origin"},
//    "messages": {"en": {"static.more": "More books", …}, …},
//    "routes": [{"path": "/orders/{id}", "file": "shop/index.html",
//                "content_type": "text/html; charset=utf-8", "cache_control": "no-cache"}, …]}
//
// A route of the type text/html is a page. All files are read and compressed during this call and
// served from memory. Requests select a route, never a file, so path traversal is impossible. The
// default Content-Security-Policy allows only same-origin resources. If FILE.br exists, it is
// served to clients that accept Brotli.
//
// Returns an error if routes.json or a listed file is invalid or unreadable, or beyond 1,000
// routes, 8 MiB per file or 64 MiB in total. Call it after the API routes are added, so that a
// page that conflicts with one is detected.
absl::StatusOr<catalogue_routes::WebPages> add_static_files(api::Routes& routes,
                                                            const std::filesystem::path& folder);

}  // namespace bookstore::orchestrator
