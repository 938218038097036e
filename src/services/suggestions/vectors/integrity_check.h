#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "suggestions/vectors/store.h"
#include "suggestions/vectors/vector_search.h"

namespace bookstore::suggestions {

// Checks one model's stored embeddings after each indexing pass: the HNSW operator class exists,
// there are at least `expected.covered` embeddings, they have unit length, and searching for a
// stored vector finds it (every time with an exact scan, at least half the time with the index).
// Each run reads only the next kReadMax vectors and wraps around at the end, which bounds the work
// on large catalogues. Not thread-safe.
class IntegrityCheck {
 public:
  static constexpr int64_t kReadMax = 1'000;
  // Number of stored vectors that each run uses as search queries.
  static constexpr int64_t kCanaries = 5;

  // Both arguments must outlive this object.
  IntegrityCheck(postgres::Pool& pool, const VectorSearch& search) : pool_(pool), search_(search) {}

  // Returns "" if all checks pass, or else a message for the operator. Returns an error status if a
  // database query fails.
  absl::StatusOr<std::string> run(const Store::IndexStatus& expected, base::Deadline deadline);

 private:
  absl::StatusOr<std::string> search_for(const postgres::Result& canaries,
                                         base::Deadline deadline) const;

  postgres::Pool& pool_;
  const VectorSearch& search_;
  std::string after_;  // Id of the last book checked. Empty to start from the beginning.
};

}  // namespace bookstore::suggestions
