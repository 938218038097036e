#include "suggestions/vectors/models.h"

#include "base/status.h"

namespace bookstore::suggestions {
namespace {

constexpr base::DurationMs kCountMs = 10'000;

}  // namespace

absl::StatusOr<std::unique_ptr<Models>> Models::load(const embedding::ModelChoice& present,
                                                     const std::filesystem::path& previous,
                                                     postgres::Pool& pool,
                                                     const std::string& conninfo) {
  std::unique_ptr<Models> models(new Models(pool, conninfo));
  BOOKSTORE_ASSIGN_OR_RETURN(models->present_, ServedModel::load(present, pool, conninfo));
  if (previous.empty()) return models;
  BOOKSTORE_ASSIGN_OR_RETURN(
      models->previous_,
      ServedModel::load({.folder = previous, .own = true, .precision = present.precision}, pool,
                        conninfo));
  return models;
}

Indexer::Config Models::indexer_config() {
  Indexer::Config config;
  config.conninfo = conninfo_;
  config.counted = [this](const Store::IndexStatus& status) {
    const bool wanted = previous_ != nullptr && status.covered < status.books;
    if (wanted) previous_->count(base::Deadline::after(pool_.clock(), kCountMs));
  };
  config.caught_up = [this](const Store::IndexStatus& status) { return present_->settle(status); };
  return config;
}

std::vector<QuestionModel> Models::for_questions(std::function<bool()> complete) const {
  std::vector<QuestionModel> models = {present_->for_questions(std::move(complete))};
  if (previous_ != nullptr) {
    models.push_back(previous_->for_questions(
        [previous = previous_.get()] { return previous->counted_complete(); }));
  }
  return models;
}

}  // namespace bookstore::suggestions
