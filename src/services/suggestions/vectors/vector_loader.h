#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/progress.h"
#include "embedding/model.h"
#include "postgres/pool.h"
#include "suggestions/vectors/store.h"

namespace bookstore::suggestions {

struct LoadedVectors {
  uint64_t computed = 0;
  uint64_t kept = 0;  // books that had theirs
  base::DurationMs computed_ms = 0;
  bool indexed = false;  // they have an index
  base::DurationMs index_ms = 0;
};

// Computes the vectors that books have not got, for an import of many: on every core, written by
// COPY, the index made afterwards. Meanwhile the suggestions service leaves it the work. One
// thread.
class VectorLoader {
 public:
  // Loads the model. The pool outlives the loader.
  static absl::StatusOr<std::unique_ptr<VectorLoader>> open(const embedding::ModelChoice& choice,
                                                            const std::string& conninfo,
                                                            postgres::Pool& pool);

  // Everything that is missing now. What is done is kept, so that the next run goes on from there.
  absl::StatusOr<LoadedVectors> run(const std::function<void(const base::Progress&)>& progress);

 private:
  VectorLoader(embedding::Model model, std::string conninfo, postgres::Pool& pool)
      : model_(std::move(model)),
        conninfo_(std::move(conninfo)),
        pool_(pool),
        store_(pool, model_.revision()) {}

  absl::Status compute(uint64_t missing, LoadedVectors& loaded,
                       const std::function<void(const base::Progress&)>& progress);
  absl::StatusOr<uint64_t> load_after(std::string& last, const std::function<void(size_t)>& done);

  const embedding::Model model_;
  const std::string conninfo_;
  postgres::Pool& pool_;
  suggestions::Store store_;
};

}  // namespace bookstore::suggestions
