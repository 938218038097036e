#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "http/router.h"

namespace bookstore::orchestrator {

inline constexpr char kDefaultPageLanguage[] = "en";

// The parts of the web build that storefront/page_routes.h renders for each request.
struct WebPages {
  http::Headers headers;                         // Sent with every page.
  std::map<std::string, std::string> templates;  // HTML by route pattern.
  // Interface texts by language and key. Always contains kDefaultPageLanguage.
  std::map<std::string, std::map<std::string, std::string>> messages;
};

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
// routes, 8 MiB per file or 64 MiB in total. Call it after add_routes(), so that a page that
// conflicts with an API route is detected.
absl::StatusOr<WebPages> add_static_files(http::Router& router,
                                          const std::filesystem::path& folder);

}  // namespace bookstore::orchestrator
