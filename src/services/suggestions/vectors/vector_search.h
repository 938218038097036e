#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/search/filter_sql.h"
#include "postgres/pool.h"
#include "suggestions/vectors/index_settings.h"

namespace bookstore::suggestions {

struct Neighbour {
  std::string book_id;
  double similarity = 0;  // Cosine similarity.
};

// Nearest-neighbour search over one model's embeddings, used by SearchService. The query vector
// must come from the same model. Thread-safe. Blocks on the database.
//
// There are three strategies, each with a statement whose plan is tested:
// - scan: exact search over all embeddings, used while there is no index.
// - index: HNSW search in half precision, re-ranked in single precision. With filters, it scans
//   iteratively until enough books match.
// - filtered: exact search over the books that match the filters, used if there are few.
//
// Results differ only where HNSW misses a neighbour. There are fewer than `limit` only if fewer
// books match.
class VectorSearch {
 public:
  static constexpr size_t kNearestMax = 100;
  // Maximum number of matching books for the filtered strategy. Each costs about 3 µs.
  static constexpr int64_t kFilteredMax = 2'000;

  // `model_revision` must pass check_revision(). It is a literal in the statements, so that the
  // planner can use that model's partial index. `pool` must outlive this object.
  VectorSearch(postgres::Pool& pool, std::string model_revision, int ef_search = kEfSearch);
  ~VectorSearch();

  // Returns the nearest books first, with ties broken by id. CHECKs that `limit` is 1 to
  // kNearestMax.
  absl::StatusOr<std::vector<Neighbour>> nearest(std::span<const float> vector,
                                                 const catalogue::Filters& filters, size_t limit,
                                                 base::Deadline deadline) const;
  // Like nearest(), but always scans all embeddings. This is the ground truth for measuring recall.
  absl::StatusOr<std::vector<Neighbour>> exact(std::span<const float> vector,
                                               const catalogue::Filters& filters, size_t limit,
                                               base::Deadline deadline) const;

  // Enables or disables use of the HNSW index. ServedModel calls it after checking the index.
  void set_indexed(bool indexed) { indexed_ = indexed; }
  bool indexed() const { return indexed_; }
  const std::string& model_revision() const { return model_revision_; }

  // Exposed so that tests can check the plans. $1 is the query vector, and the filter values come
  // last.
  struct Statements;
  const Statements& statements() const { return *statements_; }

 private:
  // Returns nullopt if more than kFilteredMax books match the filters.
  absl::StatusOr<std::optional<std::vector<Neighbour>>> filtered(postgres::Connection& connection,
                                                                 std::span<const float> vector,
                                                                 const catalogue::Filters& filters,
                                                                 size_t limit,
                                                                 base::Deadline deadline) const;
  absl::StatusOr<std::vector<Neighbour>> by_index(postgres::Connection& connection,
                                                  std::span<const float> vector,
                                                  const catalogue::Filters& filters, size_t limit,
                                                  base::Deadline deadline) const;

  postgres::Pool& pool_;
  const std::string model_revision_;
  const int ef_search_;
  const std::unique_ptr<const Statements> statements_;
  std::atomic<bool> indexed_{false};
};

// Numbers of half-precision candidates that are re-ranked in single precision. Each has its own
// statement with a literal LIMIT, so that the planner can see how few rows are needed.
inline constexpr size_t kRerankClasses[] = {20, 60, 110};

struct VectorSearch::Statements {
  catalogue::FilteredStatement scan;                // $2: limit.
  catalogue::FilteredStatement filtered;            // $2: limit, $3: maximum matching books.
  std::vector<catalogue::FilteredStatement> index;  // Parallel to kRerankClasses. $2: limit.
};

// Returns the index of the smallest entry of kRerankClasses that is at least `limit` + 10. That
// margin suffices because half precision has a relative error of 2^-11, which only reorders near
// ties. Every extra row must be read and converted.
size_t rerank_class(size_t limit);

}  // namespace bookstore::suggestions
