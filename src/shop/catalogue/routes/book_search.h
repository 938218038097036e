#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/call.h"
#include "catalogue/routes/routes.h"
#include "catalogue/search/browse_request.h"

// The two modes of GET /v1/books, listing and search. All functions are thread-safe.
namespace bookstore::catalogue_routes {

// Returns the copies that can be sold now (never negative) by book id, from the inventory service's
// SQL view. Books unknown to inventory are absent. Stock levels are optional in responses, so a
// database error yields an empty map. Blocks.
std::map<std::string, int64_t> available_or_none(postgres::Pool& pool,
                                                 const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline);
// Returns the entry for `book_id`, or nullopt if there is none.
std::optional<int64_t> find_available(const std::map<std::string, int64_t>& available,
                                      const std::string& book_id);

// Returns the API representations of `books` with their stock and, if `by_work`, the summaries of
// their works. Both are omitted after a database error. Blocks.
json::Array books_json(postgres::Pool& pool, const std::vector<catalogue::ListedBook>& books,
                       bool by_work, base::Deadline deadline);

// Returns one page of the books that match the filters of a request without a query. Blocks.
api::Result browse_books(const Services& services, api::Call& call,
                         const catalogue::BrowseRequest& request);

// Handles a search (GET /v1/books?q=…). Runs a keyword search in the database and a semantic search
// in the suggestions service concurrently, then merges both into one ranking. If nothing matches,
// `items` is empty and `suggestions` holds the closest books.
//
// If the service is unavailable or some books have no embedding yet, the response relies on the
// keyword results and lists "semantic" in `degraded`. Each page repeats the search.
//
// Does not block. Fails at once only if the cursor is invalid.
api::DeferredResult search_books(const Services& services, api::Call& call,
                                 catalogue::BrowseRequest request);

}  // namespace bookstore::catalogue_routes
