#pragma once

#include <filesystem>

#include "absl/status/status.h"
#include "http/router.h"

namespace bookstore::orchestrator {

// Serves the built web pages. FOLDER/routes.json, which the build writes, says which there are:
//
//   {"headers": {"Referrer-Policy": "same-origin"},
//    "routes": [{"path": "/orders/{id}", "file": "shop/index.html",
//                "content_type": "text/html; charset=utf-8", "cache_control": "no-cache"}, …]}
//
// Every file is read now and kept in memory, packed once. A request names a route and never a file,
// so there is no path that leads out of the folder. `headers` are those of all; without another
// Content-Security-Policy among them scripts, styles and everything else come from here alone. An
// error is one sentence about what is wrong with the folder. After add_routes(): no page may take a
// path of the API.
absl::Status add_pages(http::Router& router, const std::filesystem::path& folder);

}  // namespace bookstore::orchestrator
