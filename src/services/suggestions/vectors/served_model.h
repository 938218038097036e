#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "embedding/model.h"
#include "postgres/pool.h"
#include "suggestions/search_service.h"
#include "suggestions/vectors/indexer.h"
#include "suggestions/vectors/startup_check.h"
#include "suggestions/vectors/store.h"
#include "suggestions/vectors/vector_index.h"
#include "suggestions/vectors/vector_search.h"

namespace bookstore::suggestions {

// A model that this process embeds with, and the search among its vectors. Any thread.
class ServedModel {
 public:
  // FailedPrecondition when the folder is not the model, or its vectors are not Store::kWidth wide.
  static absl::StatusOr<std::unique_ptr<ServedModel>> load(const embedding::ModelChoice& choice,
                                                           postgres::Pool& pool,
                                                           const std::string& conninfo);

  const std::string& revision() const { return model_.revision(); }
  VectorSearch& vectors() { return vectors_; }
  // For the indexer.
  Encode encoder() const {
    return [this](std::span<const std::string> texts) { return model_.encode(texts); };
  }
  // After a pass over the catalogue: makes the index where the vectors are many and there is none,
  // and tests what the questions will use. On the indexer's thread.
  absl::Status settle(const Store::IndexStatus& status);
  // What the last test found; empty: nothing, or not tested yet. Any thread.
  std::string fault() const;

  // While another model's vectors are computed: counts whether this one's are still whole, so that
  // questions can be asked of them. On the indexer's thread.
  void count(base::Deadline deadline);
  bool counted_complete() const { return counted_complete_; }

  // For SearchService; `complete` says whether every book has a vector of this model.
  QuestionModel for_questions(std::function<bool()> complete) const;

 private:
  ServedModel(embedding::Model model, postgres::Pool& pool, const std::string& conninfo)
      : pool_(pool),
        model_(std::move(model)),
        store_(pool, model_.revision()),
        searches_(postgres::pool_for_searches(conninfo), pool.clock()),
        vectors_(searches_, model_.revision()),
        index_(conninfo, model_.revision(), pool.clock()),
        test_(pool, vectors_) {}

  postgres::Pool& pool_;
  const embedding::Model model_;
  Store store_;
  postgres::Pool searches_;  // for what readers ask
  VectorSearch vectors_;
  const VectorIndex index_;
  SelfTest test_;  // of the indexer's thread
  std::atomic<bool> counted_complete_{false};
  mutable std::mutex mutex_;  // guards fault_
  std::string fault_;
};

}  // namespace bookstore::suggestions
