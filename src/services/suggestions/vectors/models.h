#pragma once

#include <atomic>
#include <filesystem>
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
#include "suggestions/vectors/integrity_check.h"
#include "suggestions/vectors/model_settings.h"
#include "suggestions/vectors/store.h"
#include "suggestions/vectors/vector_index.h"
#include "suggestions/vectors/vector_search.h"

namespace bookstore::suggestions {

// A loaded embedding model together with the search over its stored embeddings. Owned by Models.
// Thread-safe, except for the methods that are restricted to the indexer's thread.
class ServedModel {
 public:
  // Loads the model. Returns the errors of embedding::load_chosen() and read_model_settings(), and
  // FailedPrecondition if the model's dimension is not Store::kDimension. `pool` must outlive the
  // result.
  static absl::StatusOr<std::unique_ptr<ServedModel>> load(const embedding::ModelChoice& choice,
                                                           postgres::Pool& pool,
                                                           const std::string& conninfo);

  const std::string& revision() const { return model_.revision(); }
  Store& store() { return store_; }
  VectorSearch& vectors() { return vectors_; }
  // Returns the encoding function for Indexer.
  Encode encoder() const {
    return [this](std::span<const std::string> texts) { return model_.encode(texts); };
  }
  // Builds the HNSW index if it is missing and there are at least VectorIndex::kVectorsMin
  // embeddings, then runs IntegrityCheck. Returns only database errors; see check_error() for the
  // check's result. Call it on the indexer's thread after each pass.
  absl::Status build_index_and_check(const Store::IndexStatus& status);
  // Builds the index during a long backlog, in which every query would otherwise scan all vectors.
  // A failure is retried at the next call, and reported by build_index_and_check().
  void build_index_early(const Store::IndexStatus& status);
  // Returns the problem that the last integrity check found, or "" if there was none or no check
  // has run.
  std::string check_error() const;

  // Marks this model as in use, which keeps its embeddings from being deleted, and checks whether
  // every book still has one, so that it can serve queries while another model is being indexed. A
  // database error counts as incomplete coverage. Call it on the indexer's thread.
  void refresh_coverage(base::Deadline deadline);
  bool covers_all_books() const { return covers_all_books_; }

  // Returns the vector with which to search for `query`.
  std::vector<float> encode_query(const std::string& query) const;
  const ModelSettings& settings() const { return settings_; }
  // Returns this model for SearchService. `complete` reports whether it covers every book.
  QueryModel for_queries(std::function<bool()> complete) const;

 private:
  ServedModel(embedding::Model model, ModelSettings settings, postgres::Pool& pool,
              const std::string& conninfo)
      : pool_(pool),
        model_(std::move(model)),
        settings_(settings),
        empty_text_vector_(model_.encode(std::string())),
        store_(pool, model_.revision()),
        search_pool_(postgres::pool_for_searches(conninfo), pool.clock()),
        vectors_(search_pool_, model_.revision()),
        index_(conninfo, model_.revision(), pool.clock()),
        integrity_check_(pool, vectors_) {}

  postgres::Pool& pool_;
  const embedding::Model model_;
  const ModelSettings settings_;
  const std::vector<float> empty_text_vector_;
  Store store_;
  postgres::Pool search_pool_;  // Dedicated to search queries.
  VectorSearch vectors_;
  const VectorIndex index_;
  IntegrityCheck integrity_check_;  // Used only on the indexer's thread.
  std::atomic<bool> covers_all_books_{false};
  mutable std::mutex mutex_;  // Guards check_error_.
  std::string check_error_;
};

// Owns the embedding models of the suggestions process: the current one and, optionally, the
// previous one, which serves search queries until every book has an embedding from the current one,
// and the multilingual one, which serves only search queries (docs/adr/0080).
class Models {
 public:
  // Loads the models. `previous` is any sentence-transformers folder, or empty for none, and is
  // loaded with the current model's precision. If it matches the pinned files (the checksums of the
  // default model in src/lib/embedding/loading/manifest.h), it is loaded under the pinned revision,
  // under which that model's embeddings are stored. Otherwise its revision is a hash of its files.
  // Returns the errors of ServedModel::load(). `pool` must outlive the result.
  static absl::StatusOr<std::unique_ptr<Models>> load(const embedding::ModelChoice& current,
                                                      const std::filesystem::path& previous,
                                                      postgres::Pool& pool,
                                                      const std::string& conninfo);

  // Adds the pinned multilingual model. After an error, which is one of ServedModel::load(), the
  // other models remain usable. Call it before any of the methods below.
  absl::Status load_multilingual(const std::filesystem::path& folder, const std::string& precision);

  ServedModel& current() { return *current_; }
  ServedModel* multilingual() { return multilingual_.get(); }  // May be null.
  // Returns the configuration for the current model's indexer. Its callbacks build and check the
  // HNSW index and track the previous model's coverage. They refer to this object.
  Indexer::Config indexer_config();
  // Likewise for the multilingual model, which must have been loaded.
  Indexer::Config multilingual_indexer_config();
  // Returns the models for SearchService, current first. `complete` is Indexer::complete().
  std::vector<QueryModel> for_queries(std::function<bool()> complete) const;

 private:
  Models(postgres::Pool& pool, std::string conninfo)
      : pool_(pool), conninfo_(std::move(conninfo)) {}

  postgres::Pool& pool_;
  const std::string conninfo_;
  std::unique_ptr<ServedModel> current_;
  std::unique_ptr<ServedModel> previous_;      // May be null.
  std::unique_ptr<ServedModel> multilingual_;  // May be null.
};

}  // namespace bookstore::suggestions
