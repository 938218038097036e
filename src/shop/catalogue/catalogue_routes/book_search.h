#pragma once

#include <memory>

#include "catalogue/search/browse_request.h"
#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Handles a search (GET /v1/books?q=…). Runs a keyword search in the database and a semantic search
// in the suggestions service concurrently, then merges both into one ranking. If nothing matches,
// `items` is empty and `suggestions` holds the closest books.
//
// If the service is unavailable or some books have no embedding yet, the response relies on the
// keyword results and lists "semantic" in `degraded`. Each page repeats the search.
//
// Responds asynchronously. Thread-safe. `context` must outlive the exchange.
void search_books(const RouteContext& context, const std::shared_ptr<http::Exchange>& exchange,
                  catalogue::BrowseRequest request);

}  // namespace bookstore::orchestrator
