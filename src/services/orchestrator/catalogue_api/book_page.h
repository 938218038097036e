#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/deadline.h"
#include "catalogue/search/browse_request.h"
#include "catalogue/store.h"
#include "http/router.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// This file has the helpers shared by the listing and search modes of GET /v1/books.

// Responds with 400 `invalid_parameter` for a pagination cursor that is not valid for the request.
void respond_invalid_cursor(http::Exchange& exchange);

// Returns the available copies by book id. Stock levels are optional in responses, so a database
// error yields an empty map. Blocks.
std::map<std::string, int64_t> available_or_none(const RouteContext& context,
                                                 const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline);
// Returns the entry for `book_id`, or nullopt if there is none.
std::optional<int64_t> find_available(const std::map<std::string, int64_t>& available,
                                      const std::string& book_id);

// One page of a book listing or of search results.
struct BookPage {
  std::vector<catalogue::ListedBook> books;
  std::string next_cursor;  // Empty on the last page.
  // Contains "semantic" if semantic search was unavailable or incomplete. Unset for a listing.
  std::optional<std::vector<std::string>> degraded;
  std::string corrected_query;                     // Empty if the query was used as given.
  std::vector<catalogue::ListedBook> near_misses;  // Closest books if there is no match.
  std::optional<catalogue::FacetCounts> counts;    // Books per filter value; first page only.
};
// Counts the books per filter value, within the book ids `among` or, if that is nullopt, in the
// whole catalogue. Returns nullopt after the first page or on a database error; the response then
// has no counts. Blocks.
std::optional<catalogue::FacetCounts> counts_or_none(
    const RouteContext& context, const catalogue::BrowseRequest& request,
    const std::optional<std::vector<std::string>>& among, base::Deadline deadline);
// Responds with the page, its ETag and a Link header for the next page. Blocks on the database.
void respond_with_page(const RouteContext& context, const std::shared_ptr<http::Exchange>& exchange,
                       const catalogue::BrowseRequest& request, const BookPage& page,
                       base::Deadline deadline);

}  // namespace bookstore::orchestrator
