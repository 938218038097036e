#include "suggestions/vectors/served_model.h"

#include "base/status.h"
#include "telemetry/log.h"

namespace bookstore::suggestions {
namespace {

constexpr base::DurationMs kTestMs = 30'000;

}  // namespace

absl::StatusOr<std::unique_ptr<ServedModel>> ServedModel::load(const embedding::ModelChoice& choice,
                                                               postgres::Pool& pool,
                                                               const std::string& conninfo) {
  auto model = embedding::load_chosen(choice);
  if (!model.ok()) return model.status();
  if (model->width() != Store::kWidth) {
    return absl::FailedPreconditionError(choice.folder.string() +
                                         ": the model's embedding dimension must be 384");
  }
  telemetry::log(telemetry::Level::kInfo, "model_loaded",
                 {{"revision", model->revision()}, {"implementation", model->implementation()}});
  return std::unique_ptr<ServedModel>(new ServedModel(*std::move(model), pool, conninfo));
}

QuestionModel ServedModel::for_questions(std::function<bool()> complete) const {
  return {[this](const std::string& text) { return model_.encode(text); }, &vectors_,
          std::move(complete)};
}

absl::Status ServedModel::settle(const Store::IndexStatus& status) {
  if (status.covered >= VectorIndex::kVectorsMin) {
    // Uses no parallel workers, so that the build does not slow down searches.
    BOOKSTORE_RETURN_IF_ERROR(index_.build(status.covered, /*workers=*/0));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const bool usable, index_.usable());
  vectors_.set_indexed(usable);
  BOOKSTORE_ASSIGN_OR_RETURN(std::string fault,
                             test_.run(status, base::Deadline::after(pool_.clock(), kTestMs)));
  const bool new_fault = [&] {
    const std::lock_guard lock(mutex_);
    return std::exchange(fault_, fault) != fault;
  }();
  if (!new_fault) return absl::OkStatus();
  telemetry::log(fault.empty() ? telemetry::Level::kInfo : telemetry::Level::kError,
                 "vector_check_changed", {{"error", fault}, {"revision", revision()}});
  return absl::OkStatus();
}

std::string ServedModel::fault() const {
  const std::lock_guard lock(mutex_);
  return fault_;
}

void ServedModel::count(base::Deadline deadline) {
  const auto used = store_.use_model(deadline);
  const auto status = store_.index_status(deadline);
  counted_complete_ = used.ok() && status.ok() && status->covered >= status->books;
  const auto usable = index_.usable();
  vectors_.set_indexed(usable.ok() && *usable);
}

}  // namespace bookstore::suggestions
