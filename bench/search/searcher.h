#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "catalogue/search/rank_fusion.h"
#include "postgres/pool.h"
#include "suggestions/vectors/models.h"

namespace bookstore::bench {

// Runs the product's vector search in this process, which yields the similarities that the shop's
// API does not show. Thread-safe. Calls block on the database and return its errors.
class Searcher {
 public:
  // Loads the models; `multilingual` may be empty. Returns the errors of Models::load(), and
  // FailedPrecondition if the catalogue is empty or a model has not embedded every book.
  static absl::StatusOr<std::unique_ptr<Searcher>> open(const std::string& database,
                                                        const embedding::ModelChoice& choice,
                                                        const std::filesystem::path& multilingual);

  postgres::Pool& pool() { return pool_; }
  suggestions::ServedModel& default_model() { return models_->current(); }
  suggestions::ServedModel* multilingual_model() {
    return models_->multilingual();
  }  // May be null.
  base::Deadline deadline() const;

  // `vector` is the result of `model`.encode_query().
  absl::StatusOr<catalogue::ModelHits> semantic_hits(suggestions::ServedModel& model,
                                                     const std::vector<float>& vector,
                                                     size_t limit = catalogue::kListDepth) const;

 private:
  explicit Searcher(const std::string& database);
  absl::Status prepare(suggestions::ServedModel& model, const std::string& database);

  const base::SystemClock clock_;
  postgres::Pool pool_;
  std::unique_ptr<suggestions::Models> models_;
};

}  // namespace bookstore::bench
