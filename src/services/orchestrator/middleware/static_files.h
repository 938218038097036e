#pragma once

#include <filesystem>

#include "absl/status/status.h"
#include "http/router.h"

namespace bookstore::orchestrator {

// Registers routes for the built web pages. The web build lists them in FOLDER/routes.json:
//
//   {"headers": {"Referrer-Policy": "same-origin"},
//    "routes": [{"path": "/orders/{id}", "file": "shop/index.html",
//                "content_type": "text/html; charset=utf-8", "cache_control": "no-cache"}, …]}
//
// All files are read and compressed during this call and served from memory. Requests select a
// route, never a file, so path traversal is impossible. `headers` apply to all pages; the default
// Content-Security-Policy allows only same-origin resources.
//
// Returns an error if routes.json or a listed file is invalid or unreadable, or beyond 1,000
// routes, 8 MiB per file or 64 MiB in total. Call it after add_routes(), so that a page that
// conflicts with an API route is detected.
absl::Status add_pages(http::Router& router, const std::filesystem::path& folder);

}  // namespace bookstore::orchestrator
