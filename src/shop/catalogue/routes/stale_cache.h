#pragma once

#include <functional>

#include "base/clock.h"
#include "http/router.h"

namespace bookstore::catalogue_routes {

// Returns a stale-if-error cache as middleware for GET /v1/books and GET /v1/books/{id}.
// If a handler responds with 503, the cache serves a successful response from the last 30 minutes
// instead, with an Age header and without stock levels, which may be outdated. Searches and
// listings filtered by `in_stock` are not cached. Holds up to 1,000 responses of up to 128 KiB
// each. `clock` must outlive the server.
std::function<http::Handler(http::Handler)> stale_cache(const base::Clock& clock);

}  // namespace bookstore::catalogue_routes
