#pragma once

#include <string>

#include "http/router.h"

namespace bookstore::orchestrator {

// Middleware that puts `base_path` in front of the paths that the API returns: in the headers
// Location, Link and Set-Cookie, and in the JSON members `self`, `similar`, `url` and `instance`.
// Handlers and stored responses therefore do not depend on the public URL. Call it after all other
// middleware. Does nothing if `base_path` is empty.
void add_base_path(http::Router& router, const std::string& base_path);

}  // namespace bookstore::orchestrator
