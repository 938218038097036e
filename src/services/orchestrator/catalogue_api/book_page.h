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

// 400: a cursor that no page gave.
void refuse_cursor(http::Exchange& exchange);

// What can be sold is a courtesy: without it the books are shown all the same. Blocks.
std::map<std::string, int64_t> available_or_none(const Shop& shop,
                                                 const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline);
std::optional<int64_t> find_available(const std::map<std::string, int64_t>& available,
                                      const std::string& book_id);

// One page of books, in the order asked for or by how well they answer a question.
struct BookPage {
  std::vector<catalogue::ListedBook> books;
  std::string next_cursor;  // empty: the last page
  // Set in the answer to a question: which ways to search did not take part.
  std::optional<std::vector<std::string>> degraded;
  std::string read_as;                      // the question, where it was read otherwise than asked
  std::vector<catalogue::ListedBook> near;  // where no book answers: what is nearest
  std::optional<catalogue::FilterCounts> counts;  // beside a first page
};
// A courtesy too: without them a page offers no filters. Of the books `among`, or of all.
// Blocks.
std::optional<catalogue::FilterCounts> counts_or_none(
    const Shop& shop, const catalogue::BrowseRequest& request,
    const std::optional<std::vector<std::string>>& among, base::Deadline deadline);
// Answers with the page, its tag and the link to the next one. Blocks in the database.
void answer_page(const Shop& shop, const std::shared_ptr<http::Exchange>& exchange,
                 const catalogue::BrowseRequest& request, const BookPage& page,
                 base::Deadline deadline);

}  // namespace bookstore::orchestrator
