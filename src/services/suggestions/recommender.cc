#include "suggestions/recommender.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/status.h"
#include "postgres/decode.h"
#include "postgres/pool.h"
#include "rpc/call_context.h"
#include "suggestions/ranking/audience.h"
#include "suggestions/ranking/ranking.h"
#include "suggestions/ranking/similar.h"
#include "suggestions/vectors/store.h"

namespace bookstore::suggestions {
namespace {

constexpr size_t kSubjectMatchesMax = 300;  // Rows read, however many books have the subjects.
constexpr size_t kBySubjectsMax = 30;       // Those with the most shared subjects are returned.

// The materialised query is planned without the limit, and therefore uses the subject index even
// for a rare subject. It is still executed only as far as the limit. The inner SELECT normalises
// the subjects once rather than for each row.
constexpr postgres::Statement kBySubjects{
    "WITH matching AS MATERIALIZED (SELECT book_id, title, authors, subjects, "
    " work_id, subtitle, series, volume, language "
    " FROM catalogue.published_books WHERE stocked AND"
    " plain_subjects && (SELECT catalogue.plain_each($1::text[]))) "
    "SELECT b.book_id, b.title, b.authors, b.subjects, "
    " b.work_id, b.subtitle, b.series, b.volume, b.language, s.free "
    "FROM (SELECT * FROM matching WHERE book_id <> ALL($2::text[]) "
    " AND ($5 = '' OR language IN ($5, 'und')) LIMIT $3) b "
    "CROSS JOIN suggestions.suggestible_stock(b.book_id) s "
    "ORDER BY (SELECT count(*) FROM unnest(b.subjects) subject WHERE subject = ANY($1::text[])) "
    " DESC, cardinality(b.subjects), b.book_id LIMIT $4"};

// Returns the list for the page of `book`: rank_similar() of `candidates`. If that is shorter than
// `limit`, also considers books with the same subjects that are not in `excluded`, which takes one
// round trip on `connection`. Returns the database's errors.
absl::StatusOr<std::vector<Suggestion>> similar_books(const Book& book,
                                                      std::vector<Candidate> candidates,
                                                      std::vector<std::string> excluded,
                                                      size_t limit, double unrelated_cosine,
                                                      postgres::Connection& connection,
                                                      base::Deadline deadline) {
  std::vector<Suggestion> suggestions = rank_similar(book, candidates, limit, unrelated_cosine);
  if (suggestions.size() == limit) return suggestions;
  std::vector<std::string> subjects = book.subjects;
  std::erase_if(subjects,
                [](const std::string& subject) { return classify({subject}).topics.empty(); });
  if (subjects.empty()) return suggestions;
  for (const Candidate& candidate : candidates) excluded.push_back(candidate.book.id);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      connection.query(kBySubjects,
                       {subjects, excluded, kSubjectMatchesMax, kBySubjectsMax, book.language},
                       deadline));
  if (rows.empty()) return suggestions;
  const auto matching = postgres::undamaged<Candidate>(rows, [](const postgres::Row& row) {
    return Candidate{read_book(row), row.int64("free"), {}};
  });
  candidates.insert(candidates.end(), matching.begin(), matching.end());
  return rank_similar(book, candidates, limit, unrelated_cosine);
}

// Retrieves extra candidates, because each anchor's nearest neighbours are not necessarily the best
// for all anchors combined.
constexpr size_t kCandidatesPerSuggestion = 3;
constexpr size_t kTrendingPerSuggestion = 4;  // A short list needs fewer than kTrendingMax.
// Maximum anchors from the cart and from the most recent purchases. They add up to
// Store::kAnchorsMax.
constexpr size_t kBookAnchorsMax = 10;
constexpr size_t kHistoryAnchorsMax = 10;
constexpr int64_t kNotIndexedRetryMs = 5'000;

// Not UNAVAILABLE, which would open the circuit breaker while a large catalogue is being embedded.
absl::Status not_indexed() {
  return rpc::make_error(absl::StatusCode::kAborted, "not_indexed",
                         "these books have no embedding yet; retry later", /*retryable=*/true,
                         kNotIndexedRetryMs);
}

void append(std::vector<std::string>& to, const std::vector<std::string>& from, size_t max_items) {
  for (size_t i = 0; i < from.size() && i < max_items; ++i) {
    if (std::find(to.begin(), to.end(), from[i]) == to.end()) to.push_back(from[i]);
  }
}

Store::NeighbourQuery neighbour_query_of(const Recommender::Query& query,
                                         const std::vector<std::string>& owned) {
  Store::NeighbourQuery neighbours{
      .anchors = {}, .excluded = query.books, .per_anchor = kCandidatesPerSuggestion * query.limit};
  neighbours.excluded.insert(neighbours.excluded.end(), owned.begin(), owned.end());
  append(neighbours.anchors, query.books, kBookAnchorsMax);
  if (!query.use_history) return neighbours;
  append(neighbours.anchors, owned, query.books.empty() ? kPurchaseAnchorsMax : kHistoryAnchorsMax);
  if (query.books.empty()) {
    // The weights were fitted to these limits, so they do not depend on the length of the list.
    neighbours.per_anchor = kNearestPerAnchor;
    neighbours.anchors_max = kTextAnchorsMax;
  }
  return neighbours;
}

std::vector<Anchor> anchors_of(std::vector<Book> books, const Recommender::Query& query,
                               const std::vector<std::string>& owned) {
  std::vector<Anchor> anchors;
  for (Book& book : books) {
    const bool in_query = std::ranges::count(query.books, book.id) > 0;
    const auto later = in_query ? 0 : std::ranges::find(owned, book.id) - owned.begin();
    anchors.push_back({std::move(book), !in_query, static_cast<size_t>(later)});
  }
  return anchors;
}

// Removes mature books and all but the first offer of each work. Returns the number removed.
size_t drop_unsuitable(std::vector<Suggestion>& list) {
  std::set<std::string> works;
  return std::erase_if(list, [&](const Suggestion& one) {
    return is_mature(one.book) ||
           (!one.book.work_id.empty() && !works.insert(one.book.work_id).second);
  });
}

// Returns the suitable recent bestsellers. Reads a longer list only if some are unsuitable.
absl::StatusOr<std::vector<Suggestion>> suitable_bestsellers(
    PurchaseStore& purchases, const std::vector<std::string>& excluded, size_t limit,
    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto list, purchases.popular(excluded, limit, deadline));
  if (drop_unsuitable(list) == 0) return list;
  BOOKSTORE_ASSIGN_OR_RETURN(list, purchases.popular(excluded, limit + kTrendingMax, deadline));
  drop_unsuitable(list);
  list.resize(std::min(list.size(), limit));
  return list;
}

}  // namespace

absl::StatusOr<std::vector<Suggestion>> Recommender::suggest(const Query& query,
                                                             base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto owned, purchases_.bought_by(query.customer_id, deadline));
  const Store::NeighbourQuery neighbour_query = neighbour_query_of(query, owned);
  if (neighbour_query.anchors.empty())
    return suitable_bestsellers(purchases_, neighbour_query.excluded, query.limit, deadline);

  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  const auto neighbour_indices = store_.add_neighbour_queries(batch, neighbour_query);
  const size_t trending =
      query.books.empty() ? std::min(kTrendingMax, kTrendingPerSuggestion * query.limit) : 0;
  const auto purchase_indices = purchases_.add_candidate_queries(
      batch, {neighbour_query.anchors, neighbour_query.excluded, trending});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  auto found = Store::read_neighbours(results, neighbour_indices);
  auto by_purchases = purchases_.read_candidates(results, purchase_indices);
  // If only past purchases are missing from the catalogue, the customer gets trending books instead
  // of an error.
  if (found.unknown && !query.books.empty()) {
    return rpc::make_error(absl::StatusCode::kNotFound, "unknown_book",
                           "none of these books is in the catalogue");
  }
  const bool lacks_evidence = found.unindexed && !found.unknown && by_purchases.empty();
  const std::vector<Anchor> anchors = anchors_of(std::move(found.anchors), query, owned);
  auto candidates = merge(std::move(found.candidates), std::move(by_purchases));
  if (query.books.size() == 1 && !query.use_history) {
    // Subjects find related books even while a large catalogue is still being embedded.
    auto similar =
        similar_books(anchors.front().book, std::move(candidates), neighbour_query.excluded,
                      query.limit, unrelated_cosine_, *lease, deadline);
    if (lacks_evidence && similar.ok() && similar->empty()) return not_indexed();
    return similar;
  }
  if (lacks_evidence) return not_indexed();
  Weights weights = cart_weights();
  if (query.books.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(weights, read_sales_and_weights(*lease, candidates, deadline));
  } else {
    drop_unrelated(anchors, candidates, unrelated_cosine_);
  }
  return rank(anchors, {neighbour_query.excluded.begin(), neighbour_query.excluded.end()},
              candidates, query.limit, weights, unrelated_cosine_);
}

absl::StatusOr<Weights> Recommender::read_sales_and_weights(postgres::Connection& connection,
                                                            std::vector<Candidate>& candidates,
                                                            base::Deadline deadline) {
  postgres::Batch batch(connection);
  const size_t sales_index = purchases_.add_sales_query(batch, candidates);
  const size_t weights_index = ActiveWeights::add_query(batch);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  purchases_.read_sales(results[sales_index], candidates);
  return weights_->update(results[weights_index]);
}

}  // namespace bookstore::suggestions
