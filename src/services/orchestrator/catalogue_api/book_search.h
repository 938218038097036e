#pragma once

#include <memory>

#include "catalogue/search/browse_request.h"
#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Answers a question (GET /v1/books?q=…): words from the database and meaning from the suggestions
// service at the same time, then one ranking of both. A question that no book answers gets no
// items, and beside them what is nearest. Without the service, or while some books have no vector,
// the answer is by words and says "semantic" in `degraded`. Each page is computed anew. Any thread;
// `shop` outlives the exchange.
void search_books(const Shop& shop, const std::shared_ptr<http::Exchange>& exchange,
                  catalogue::BrowseRequest request);

}  // namespace bookstore::orchestrator
