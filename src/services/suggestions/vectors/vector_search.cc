#include "suggestions/vectors/vector_search.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "postgres/decode.h"
#include "suggestions/vectors/vector_index.h"
#include "suggestions/vectors/vector_text.h"

namespace bookstore::suggestions {
namespace {

// The exact search reads nearly every row, so a sequential scan is allowed.
constexpr postgres::Statement kScanSettings{"SELECT set_config('enable_seqscan', 'on', true)"};

// <#> is the negative inner product, and the vectors have unit length. The subquery computes each
// distance once, below the sort, so that the vectors themselves are not sorted.
std::string scan_sql(const std::string& revision, bool filters) {
  return absl::StrCat(
      "SELECT book_id, -distance AS similarity FROM ("
      " SELECT e.book_id, e.embedding <#> $1::vector AS distance FROM suggestions.book_embedding "
      "e ",
      filters ? "JOIN catalogue.published_books b ON b.book_id = e.book_id " : "",
      "WHERE e.model_revision = '", revision,
      "' FILTERS ORDER BY distance, e.book_id LIMIT $2) near ORDER BY distance, book_id");
}

// Returns the number of matching books in every row. If it exceeds $3, the only row has a null
// book_id.
std::string filtered_sql(const std::string& revision) {
  return absl::StrCat(
      "WITH passed AS MATERIALIZED ("
      " SELECT b.book_id FROM catalogue.published_books b WHERE true FILTERS LIMIT $3 + 1), "
      "many AS MATERIALIZED (SELECT count(*) AS books FROM passed) "
      "SELECT many.books, near.book_id, -near.distance AS similarity "
      "FROM many LEFT JOIN LATERAL ("
      " SELECT e.book_id, e.embedding <#> $1::vector AS distance FROM passed "
      " JOIN suggestions.book_embedding e ON e.book_id = passed.book_id "
      "  AND e.model_revision = '",
      revision,
      "' WHERE many.books <= $3 "
      " ORDER BY distance, e.book_id LIMIT $2) near ON true "
      "ORDER BY near.distance, near.book_id");
}

// Orders by halfvec distance to match the index, then re-ranks by the single-precision distance.
// OFFSET 0 looks each book up by its key, however few matches the planner expects.
std::string index_sql(const std::string& revision, size_t rerank, bool filters) {
  return absl::StrCat(
      "WITH near AS MATERIALIZED (SELECT e.book_id, e.embedding <#> $1::vector AS distance "
      " FROM suggestions.book_embedding e ",
      filters ? ", LATERAL (SELECT * FROM catalogue.published_books WHERE book_id = e.book_id "
                "OFFSET 0) b "
              : "",
      " WHERE e.model_revision = '", revision,
      "' FILTERS ORDER BY e.embedding::halfvec(384) <#> (SELECT $1::vector::halfvec(384)) LIMIT ",
      rerank,
      ") SELECT book_id, -distance AS similarity FROM near ORDER BY distance, book_id LIMIT $2");
}

absl::StatusOr<std::vector<Neighbour>> read_neighbours(const postgres::Result& rows) {
  std::vector<Neighbour> near;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    if (!row.is_null("book_id")) near.push_back({row.text("book_id"), row.real("similarity")});
  }));
  return near;
}

}  // namespace

size_t rerank_class(size_t limit) {
  const size_t required = limit + 10;
  const auto found = std::find_if(std::begin(kRerankClasses), std::end(kRerankClasses),
                                  [&](size_t rows) { return rows >= required; });
  BOOKSTORE_CHECK(found != std::end(kRerankClasses), limit);
  return static_cast<size_t>(found - std::begin(kRerankClasses));
}

VectorSearch::VectorSearch(postgres::Pool& pool, std::string model_revision, int ef_search)
    : pool_(pool),
      model_revision_(std::move(model_revision)),
      ef_search_(ef_search),
      statements_([this] {
        check_revision(model_revision_);
        auto statements = std::make_unique<Statements>(
            Statements{{[&](bool filters) { return scan_sql(model_revision_, filters); }, "b", 3},
                       {filtered_sql(model_revision_), "b", 4},
                       {}});
        for (const size_t rerank : kRerankClasses)
          statements->index.emplace_back(
              [&](bool filters) { return index_sql(model_revision_, rerank, filters); }, "b", 3);
        return statements;
      }()) {}

VectorSearch::~VectorSearch() = default;

absl::StatusOr<std::vector<Neighbour>> VectorSearch::exact(std::span<const float> vector,
                                                           const catalogue::Filters& filters,
                                                           size_t limit,
                                                           base::Deadline deadline) const {
  std::vector<postgres::Param> params = {vector_bytes(vector), static_cast<int64_t>(limit)};
  catalogue::FilteredStatement::add_params(filters, params);
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kScanSettings, {});
  batch.add(statements_->scan(filters), std::move(params));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  return read_neighbours(results[1]);
}

absl::StatusOr<std::optional<std::vector<Neighbour>>> VectorSearch::filtered(
    postgres::Connection& connection, std::span<const float> vector,
    const catalogue::Filters& filters, size_t limit, base::Deadline deadline) const {
  std::vector<postgres::Param> params = {vector_bytes(vector), static_cast<int64_t>(limit),
                                         kFilteredMax};
  catalogue::FilteredStatement::add_params(filters, params);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, connection.query(statements_->filtered(filters),
                                                               std::move(params), deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto books, postgres::one<int64_t>(rows));
  if (books > kFilteredMax) return std::nullopt;
  BOOKSTORE_ASSIGN_OR_RETURN(auto near, read_neighbours(rows));
  return near;
}

absl::StatusOr<std::vector<Neighbour>> VectorSearch::by_index(postgres::Connection& connection,
                                                              std::span<const float> vector,
                                                              const catalogue::Filters& filters,
                                                              size_t limit,
                                                              base::Deadline deadline) const {
  postgres::Batch batch(connection);
  const size_t rerank = rerank_class(limit);
  const auto candidates = std::max(ef_search_, static_cast<int>(kRerankClasses[rerank]));
  batch.add(kHnswSettings,
            {std::to_string(candidates), filters.any() ? kIterativeScanOn : kIterativeScanOff});
  std::vector<postgres::Param> params = {vector_bytes(vector), static_cast<int64_t>(limit)};
  catalogue::FilteredStatement::add_params(filters, params);
  batch.add(statements_->index[rerank](filters), std::move(params));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  return read_neighbours(results[1]);
}

absl::StatusOr<std::vector<Neighbour>> VectorSearch::nearest(std::span<const float> vector,
                                                             const catalogue::Filters& filters,
                                                             size_t limit,
                                                             base::Deadline deadline) const {
  BOOKSTORE_CHECK(limit >= 1 && limit <= kNearestMax, limit);
  if (!indexed_) return exact(vector, filters, limit, deadline);
  std::vector<Neighbour> near;
  {  // Releases the connection before exact() acquires one.
    BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
    if (filters.any()) {
      BOOKSTORE_ASSIGN_OR_RETURN(auto few, filtered(*lease, vector, filters, limit, deadline));
      if (few) return *std::move(few);
    }
    BOOKSTORE_ASSIGN_OR_RETURN(near, by_index(*lease, vector, filters, limit, deadline));
  }
  // An iterative HNSW scan can stop at its own limits. Falls back to the exact search if it
  // returned too few rows.
  if (near.size() >= limit) return near;
  return exact(vector, filters, limit, deadline);
}

}  // namespace bookstore::suggestions
