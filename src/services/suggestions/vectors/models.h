#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "suggestions/vectors/indexer.h"
#include "suggestions/vectors/served_model.h"

namespace bookstore::suggestions {

// The models of this process: the present one, and the one before it if its folder is given, which
// answers questions until every book has a vector of the present one.
class Models {
 public:
  // `previous` empty: none; it may be any sentence-transformers folder. The pool outlives the
  // models.
  static absl::StatusOr<std::unique_ptr<Models>> load(const embedding::ModelChoice& present,
                                                      const std::filesystem::path& previous,
                                                      postgres::Pool& pool,
                                                      const std::string& conninfo);

  ServedModel& present() { return *present_; }
  // Of the indexer that computes the present model's vectors: it keeps the index and the tests of
  // both models up to date.
  Indexer::Config indexer_config();
  // For SearchService; `complete` is the indexer's.
  std::vector<QuestionModel> for_questions(std::function<bool()> complete) const;

 private:
  Models(postgres::Pool& pool, std::string conninfo)
      : pool_(pool), conninfo_(std::move(conninfo)) {}

  postgres::Pool& pool_;
  const std::string conninfo_;
  std::unique_ptr<ServedModel> present_;
  std::unique_ptr<ServedModel> previous_;  // or none
};

}  // namespace bookstore::suggestions
