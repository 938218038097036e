#include "suggestions/recommender.h"

#include <algorithm>
#include <set>

#include "base/status.h"
#include "rpc/error_detail.h"

namespace bookstore::suggestions {
namespace {

// Retrieves extra candidates, because each anchor's nearest neighbours are not necessarily the best
// for all anchors combined.
constexpr size_t kCandidatesPerSuggestion = 3;
// Maximum anchors from the cart and from the most recent purchases. They add up to
// Store::kAnchorsMax.
constexpr size_t kBookAnchorsMax = 10;
constexpr size_t kHistoryAnchorsMax = 10;
// Maximum anchors from purchases if there is no cart. Only the first Store::kAnchorsMax are used
// for vector search; all are used for co-purchase and author candidates.
constexpr size_t kHistoryOnlyAnchorsMax = 50;
constexpr int64_t kNotIndexedRetryMs = 5'000;

void append(std::vector<std::string>& to, const std::vector<std::string>& from, size_t max_items) {
  for (size_t i = 0; i < from.size() && i < max_items; ++i) {
    if (std::find(to.begin(), to.end(), from[i]) == to.end()) to.push_back(from[i]);
  }
}

}  // namespace

absl::StatusOr<std::vector<Suggestion>> Recommender::suggest(const Query& query,
                                                             base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto owned, purchases_.bought_by(query.customer_id, deadline));
  Store::NeighbourQuery neighbour_query{
      .anchors = {}, .excluded = query.books, .per_anchor = kCandidatesPerSuggestion * query.limit};
  neighbour_query.excluded.insert(neighbour_query.excluded.end(), owned.begin(), owned.end());
  append(neighbour_query.anchors, query.books, kBookAnchorsMax);
  if (query.use_history) {
    append(neighbour_query.anchors, owned,
           query.books.empty() ? kHistoryOnlyAnchorsMax : kHistoryAnchorsMax);
  }
  if (neighbour_query.anchors.empty())
    return purchases_.popular(neighbour_query.excluded, query.limit, deadline);

  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  const auto neighbour_indices = store_.add_neighbour_queries(batch, neighbour_query);
  const auto purchase_indices =
      purchases_.add_candidate_queries(batch, {neighbour_query.anchors, neighbour_query.excluded,
                                               /*include_trending=*/query.books.empty()});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  auto found = Store::read_neighbours(results, neighbour_indices);
  auto by_purchases = PurchaseStore::read_candidates(results, purchase_indices);
  // If only past purchases are missing from the catalogue, the customer gets trending books instead
  // of an error.
  if (found.unknown && !query.books.empty()) {
    return rpc::make_error(absl::StatusCode::kNotFound, "unknown_book",
                           "none of these books is in the catalogue");
  }
  if (found.unindexed && !found.unknown && by_purchases.empty()) {
    return rpc::make_error(absl::StatusCode::kUnavailable, "not_indexed",
                           "these books have no embedding yet; retry later", /*retryable=*/true,
                           kNotIndexedRetryMs);
  }
  std::vector<Anchor> anchors;
  for (Book& book : found.anchors) {
    const bool in_query =
        std::find(query.books.begin(), query.books.end(), book.id) != query.books.end();
    anchors.push_back({std::move(book), !in_query});
  }
  return rank(anchors, {neighbour_query.excluded.begin(), neighbour_query.excluded.end()},
              merge(std::move(found.candidates), std::move(by_purchases)), query.limit, config_);
}

}  // namespace bookstore::suggestions
