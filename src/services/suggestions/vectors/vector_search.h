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

struct Near {
  std::string book_id;
  double similarity = 0;  // the cosine
};

// Finds the books whose vectors of one model are nearest to a vector of the same model. Any thread;
// blocks in the database.
//
// Three ways, each a statement whose plan is tested:
//   scan      every vector, exactly; while there is no index
//   index     HNSW over half precision, then the candidates again in single precision; with
//             filters it goes on until enough have passed them
//   filtered  the books that pass the filters, exactly; when those are few
// All give the same books but for what HNSW misses, and always as many as there are.
class VectorSearch {
 public:
  static constexpr size_t kNearestMax = 100;
  // Up to so many books that pass the filters are compared one by one: about 3 µs each.
  static constexpr int64_t kFilteredMax = 2'000;

  // `model_revision` passes check_revision(): it stands in the statements, where the planner needs
  // it to choose the index of that model.
  VectorSearch(postgres::Pool& pool, std::string model_revision, int ef_search = kEfSearch);
  ~VectorSearch();

  // Nearest first; `limit` 1..kNearestMax; ids break ties.
  absl::StatusOr<std::vector<Near>> nearest(std::span<const float> vector,
                                            const catalogue::Filters& filters, size_t limit,
                                            base::Deadline deadline) const;
  // Every vector compared, whatever index there is: what the others are measured against.
  absl::StatusOr<std::vector<Near>> exact(std::span<const float> vector,
                                          const catalogue::Filters& filters, size_t limit,
                                          base::Deadline deadline) const;

  // Whether the model's index can be used: told by who makes it. Any thread.
  void set_indexed(bool indexed) { indexed_ = indexed; }
  bool indexed() const { return indexed_; }
  const std::string& model_revision() const { return model_revision_; }

  // The statements, for tests of their plans; each takes the vector as $1, then the filters'
  // values.
  struct Statements;
  const Statements& statements() const { return *statements_; }

 private:
  // Empty: more books pass than are compared one by one.
  absl::StatusOr<std::optional<std::vector<Near>>> filtered(postgres::Connection& connection,
                                                            std::span<const float> vector,
                                                            const catalogue::Filters& filters,
                                                            size_t limit,
                                                            base::Deadline deadline) const;
  absl::StatusOr<std::vector<Near>> by_index(postgres::Connection& connection,
                                             std::span<const float> vector,
                                             const catalogue::Filters& filters, size_t limit,
                                             base::Deadline deadline) const;

  postgres::Pool& pool_;
  const std::string model_revision_;
  const int ef_search_;
  const std::unique_ptr<const Statements> statements_;
  std::atomic<bool> indexed_{false};
};

// How many of the nearest by half precision are compared again in single precision; a constant in
// the statement, so that the planner knows how few are wanted.
inline constexpr size_t kRerankClasses[] = {20, 60, 110};

struct VectorSearch::Statements {
  catalogue::FilteredStatement scan;                // $2: how many
  catalogue::FilteredStatement filtered;            // $2: how many, $3: how many may pass
  std::vector<catalogue::FilteredStatement> index;  // by kRerankClasses; $2: how many
};

// The smallest class with room for `limit` and ten more: half precision errs by 2^-11, which only
// changes the order of neighbours that are nearly alike, and each row more is read and converted.
size_t rerank_class(size_t limit);

}  // namespace bookstore::suggestions
