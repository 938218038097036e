#pragma once

#include <map>
#include <string>
#include <vector>

#include "catalogue/search/browse_request.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/store.h"

// The lists of books that shoppers see (docs/adr/0132). Thread-safe. Functions with a pool block on
// the database, return its errors and omit damaged books.
namespace bookstore::catalogue {

struct Page {
  std::vector<ListedBook> books;
  std::string next_cursor;  // Empty on the last page.
};

// Sorts `books` in the same order as list_books(). Sort::kDefault leaves the order unchanged.
void sort_books(std::vector<ListedBook>& books, Sort sort);

// Returns one page of the books that match `request.filters`, sorted by `request.sort`. Ignores
// `request.query`. With a series filter, the default order is by volume. A page past the end is
// empty. Returns InvalidArgument for an unknown cursor. CHECKs that the limit is 1 to kPageSizeMax
// and the page at least 1. `few_match` only selects the plan.
absl::StatusOr<Page> list_books(postgres::Pool& pool, const BrowseRequest& request,
                                base::Deadline deadline, bool few_match = false);

enum class Highlight { kPicks, kBestsellers, kNewBooks };

// Returns up to `limit` available books, one per work. Bestsellers are ordered by the shop's recent
// sales, and then by sales rank. Only picks may be books that are excluded from suggestions.
absl::StatusOr<std::vector<ListedBook>> list_highlights(postgres::Pool& pool, Highlight kind,
                                                        size_t limit, base::Deadline deadline);

// Returns the existing books among `book_ids`, in that order.
absl::StatusOr<std::vector<Hit>> read_hits(postgres::Pool& pool,
                                           const std::vector<std::string>& book_ids,
                                           base::Deadline deadline);

// The offers of a book's work in the book's currency, including the book itself. The counts and
// lowest prices of new and used offers cover only the available ones.
struct WorkSummary {
  std::string book_id;
  int64_t offers = 0;  // Without sold used copies.
  int64_t new_count = 0, new_from_minor = 0, used_count = 0, used_from_minor = 0;
};

// Returns a summary for each of the books that has other offers.
absl::StatusOr<std::vector<WorkSummary>> summarize_works(postgres::Pool& pool,
                                                         const std::vector<std::string>& book_ids,
                                                         base::Deadline deadline);

}  // namespace bookstore::catalogue
