#include "bench/search/searcher.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::bench {
namespace {

constexpr base::DurationMs kQueryTimeoutMs = 30'000;

}  // namespace

Searcher::Searcher(const std::string& database)
    : pool_(postgres::pool_for_searches(database), clock_) {}

absl::StatusOr<std::unique_ptr<Searcher>> Searcher::open(
    const std::string& database, const embedding::ModelChoice& choice,
    const std::filesystem::path& multilingual) {
  std::unique_ptr<Searcher> searcher(new Searcher(database));
  BOOKSTORE_ASSIGN_OR_RETURN(searcher->models_,
                             suggestions::Models::load(choice, {}, searcher->pool_, database));
  BOOKSTORE_RETURN_IF_ERROR(searcher->prepare(searcher->default_model(), database));
  if (multilingual.empty()) return searcher;
  BOOKSTORE_RETURN_IF_ERROR(searcher->models_->load_multilingual(multilingual, choice.precision));
  BOOKSTORE_RETURN_IF_ERROR(searcher->prepare(*searcher->multilingual_model(), database));
  return searcher;
}

absl::Status Searcher::prepare(suggestions::ServedModel& model, const std::string& database) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto status, model.store().index_status(deadline()));
  if (status.book_count == 0) return absl::FailedPreconditionError("the catalogue is empty");
  if (status.covered < status.book_count) {
    return absl::FailedPreconditionError(absl::StrCat(
        "only ", status.covered, " of ", status.book_count, " books have a vector from ",
        model.revision(),
        "; start the platform with this model and wait until it has embedded every book"));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const bool usable,
                             suggestions::VectorIndex(database, model.revision(), clock_).usable());
  model.vectors().set_indexed(usable);
  return absl::OkStatus();
}

base::Deadline Searcher::deadline() const {
  return base::Deadline::after(clock_, kQueryTimeoutMs);
}

absl::StatusOr<catalogue::ModelHits> Searcher::semantic_hits(suggestions::ServedModel& model,
                                                             const std::vector<float>& vector,
                                                             size_t limit) const {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto neighbours,
                             model.vectors().nearest(vector, {}, limit, deadline()));
  catalogue::ModelHits found{.thresholds = model.settings().thresholds};
  for (const auto& hit : neighbours) found.hits.push_back({hit.book_id, hit.similarity});
  return found;
}

}  // namespace bookstore::bench
