#include "suggestions/vectors/models.h"

#include "base/status.h"
#include "telemetry/log.h"

namespace bookstore::suggestions {
namespace {

constexpr base::DurationMs kCheckTimeoutMs = 30'000;

}  // namespace

absl::StatusOr<std::unique_ptr<ServedModel>> ServedModel::load(const embedding::ModelChoice& choice,
                                                               postgres::Pool& pool,
                                                               const std::string& conninfo) {
  auto model = embedding::load_chosen(choice);
  if (!model.ok()) return model.status();
  if (model->dimension() != Store::kDimension) {
    return absl::FailedPreconditionError(choice.folder.string() +
                                         ": the model's embedding dimension must be 384");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto settings,
                             read_model_settings(choice.folder, model->revision()));
  telemetry::log(telemetry::Level::kInfo, "model_loaded",
                 {{"revision", model->revision()}, {"implementation", model->implementation()}});
  return std::unique_ptr<ServedModel>(new ServedModel(*std::move(model), settings, pool, conninfo));
}

QueryModel ServedModel::for_queries(std::function<bool()> complete) const {
  return {[this](const std::string& text) { return encode_query(text); }, &vectors_,
          std::move(complete), settings_.thresholds};
}

std::vector<float> ServedModel::encode_query(const std::string& query) const {
  return subtract_component(model_.encode(query), empty_text_vector_, settings_.empty_text_weight);
}

absl::Status ServedModel::build_index_and_check(const Store::IndexStatus& status) {
  model_.release_pages();
  if (status.covered >= VectorIndex::kVectorsMin) {
    // Uses no parallel workers, so that the build does not slow down searches.
    BOOKSTORE_RETURN_IF_ERROR(index_.build(status.covered, /*workers=*/0));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const bool usable, index_.usable());
  vectors_.set_indexed(usable);
  BOOKSTORE_ASSIGN_OR_RETURN(
      std::string check_error,
      integrity_check_.run(status, base::Deadline::after(pool_.clock(), kCheckTimeoutMs)));
  const bool error_changed = [&] {
    const std::lock_guard lock(mutex_);
    return std::exchange(check_error_, check_error) != check_error;
  }();
  if (!error_changed) return absl::OkStatus();
  telemetry::log(check_error.empty() ? telemetry::Level::kInfo : telemetry::Level::kError,
                 "vector_check_changed", {{"error", check_error}, {"revision", revision()}});
  return absl::OkStatus();
}

void ServedModel::build_index_early(const Store::IndexStatus& status) {
  constexpr uint64_t kEarlyVectorsMin = 10'000;
  if (status.covered < kEarlyVectorsMin || vectors_.indexed()) return;
  if (status.book_count >= status.covered + kEarlyVectorsMin)
    index_.build(status.covered, /*workers=*/0).IgnoreError();
  vectors_.set_indexed(index_.usable().value_or(false));
}

std::string ServedModel::check_error() const {
  const std::lock_guard lock(mutex_);
  return check_error_;
}

void ServedModel::refresh_coverage(base::Deadline deadline) {
  const auto used = store_.use_model(deadline);
  const auto status = store_.index_status(deadline);
  covers_all_books_ = used.ok() && status.ok() && status->covered >= status->book_count;
  const auto usable = index_.usable();
  vectors_.set_indexed(usable.ok() && *usable);
}

namespace {

constexpr base::DurationMs kCountTimeoutMs = 10'000;

}  // namespace

absl::StatusOr<std::unique_ptr<Models>> Models::load(const embedding::ModelChoice& current,
                                                     const std::filesystem::path& previous,
                                                     postgres::Pool& pool,
                                                     const std::string& conninfo) {
  std::unique_ptr<Models> models(new Models(pool, conninfo));
  BOOKSTORE_ASSIGN_OR_RETURN(models->current_, ServedModel::load(current, pool, conninfo));
  if (previous.empty()) return models;
  // The default model's embeddings are stored under its pinned revision, so try that first.
  embedding::ModelChoice choice{.folder = previous, .precision = current.precision};
  auto loaded = ServedModel::load(choice, pool, conninfo);
  if (!loaded.ok()) {
    choice.own = true;
    loaded = ServedModel::load(choice, pool, conninfo);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(models->previous_, std::move(loaded));
  return models;
}

absl::Status Models::load_multilingual(const std::filesystem::path& folder,
                                       const std::string& precision) {
  BOOKSTORE_ASSIGN_OR_RETURN(multilingual_,
                             ServedModel::load({.folder = folder,
                                                .precision = precision,
                                                .manifest = &embedding::kMultilingualMiniLmL12V2},
                                               pool_, conninfo_));
  return absl::OkStatus();
}

Indexer::Config Models::multilingual_indexer_config() {
  Indexer::Config config;
  config.conninfo = conninfo_;
  config.other_revisions = {current_->revision()};
  config.on_status = [this](const Store::IndexStatus& status) {
    multilingual_->build_index_early(status);
  };
  config.on_caught_up = [this](const Store::IndexStatus& status) {
    return multilingual_->build_index_and_check(status);
  };
  return config;
}

Indexer::Config Models::indexer_config() {
  Indexer::Config config;
  config.conninfo = conninfo_;
  if (multilingual_ != nullptr) config.other_revisions = {multilingual_->revision()};
  config.on_status = [this](const Store::IndexStatus& status) {
    current_->build_index_early(status);
    const bool needs_previous = previous_ != nullptr && status.covered < status.book_count;
    if (needs_previous)
      previous_->refresh_coverage(base::Deadline::after(pool_.clock(), kCountTimeoutMs));
  };
  config.on_caught_up = [this](const Store::IndexStatus& status) {
    return current_->build_index_and_check(status);
  };
  return config;
}

std::vector<QueryModel> Models::for_queries(std::function<bool()> complete) const {
  std::vector<QueryModel> models = {current_->for_queries(std::move(complete))};
  if (previous_ != nullptr) {
    models.push_back(previous_->for_queries(
        [previous = previous_.get()] { return previous->covers_all_books(); }));
  }
  return models;
}

}  // namespace bookstore::suggestions
