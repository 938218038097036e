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
constexpr size_t kHistoryAloneMax = 50;
constexpr int64_t kNotIndexedRetryMs = 5'000;

void append(std::vector<std::string>& to, const std::vector<std::string>& from, size_t most) {
  for (size_t i = 0; i < from.size() && i < most; ++i) {
    if (std::find(to.begin(), to.end(), from[i]) == to.end()) to.push_back(from[i]);
  }
}

}  // namespace

absl::StatusOr<std::vector<Suggestion>> Recommender::suggest(const Question& question,
                                                             base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto owned,
                             purchases_.bought_by(question.customer_id, deadline));
  Store::NearQuestion near{.anchors = {},
                           .excluded = question.books,
                           .per_book = kCandidatesPerSuggestion * question.limit};
  near.excluded.insert(near.excluded.end(), owned.begin(), owned.end());
  append(near.anchors, question.books, kBookAnchorsMax);
  if (question.by_history) {
    append(near.anchors, owned, question.books.empty() ? kHistoryAloneMax : kHistoryAnchorsMax);
  }
  if (near.anchors.empty()) return purchases_.popular(near.excluded, question.limit, deadline);

  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  const auto near_at = store_.add_near(batch, near);
  const auto purchases_at = purchases_.add_questions(
      batch, {near.anchors, near.excluded, /*include_trending=*/question.books.empty()});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  auto found = Store::read_near(results, near_at);
  auto by_purchases = PurchaseStore::read_found(results, purchases_at);
  // If only past purchases are missing from the catalogue, the customer gets trending books instead
  // of an error.
  if (found.unknown && !question.books.empty()) {
    return rpc::refuse(absl::StatusCode::kNotFound, "unknown_book",
                       "none of these books is in the catalogue");
  }
  if (found.unindexed && !found.unknown && by_purchases.empty()) {
    return rpc::refuse(absl::StatusCode::kUnavailable, "not_indexed",
                       "these books have no embedding yet; retry later", /*retryable=*/true, kNotIndexedRetryMs);
  }
  std::vector<Anchor> anchors;
  for (Book& book : found.anchors) {
    const bool asked =
        std::find(question.books.begin(), question.books.end(), book.id) != question.books.end();
    anchors.push_back({std::move(book), !asked});
  }
  return rank(anchors, {near.excluded.begin(), near.excluded.end()},
              merge(std::move(found.candidates), std::move(by_purchases)), question.limit, rule_);
}

}  // namespace bookstore::suggestions
