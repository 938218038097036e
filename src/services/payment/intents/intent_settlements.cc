#include "payment/intents/intent_settlements.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "ids/ids.h"
#include "payment/intents/intent_steps.h"
#include "telemetry/log.h"

namespace bookstore::payment {
namespace {

// A foreign capture is read at the caller's pace for this long, and then at half its age.
constexpr base::DurationMs kUnpausedMs = 30'000;
// At the limit the entries are dropped, which only causes additional reads and log lines.
constexpr size_t kForeignCapturesMax = 1'024;

}  // namespace

absl::StatusOr<Provider*> IntentSettlements::provider_for(const ProviderTask& task) const {
  if (task.provider == configured_.name()) return &configured_;
  if (task.provider == sandbox_.name() && task.action == ProviderAction::kCancelAndVoid)
    return &sandbox_;
  return absl::FailedPreconditionError(absl::StrCat(
      "the payment belongs to the provider ", std::string(selling::name_of(task.provider)),
      ", but this process uses ", std::string(selling::name_of(configured_.name()))));
}

absl::StatusOr<std::vector<StepResult>> IntentSettlements::run(const std::string& order_id,
                                                               const ProviderTask& task,
                                                               base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(Provider* const provider, provider_for(task));
  if (is_paused(order_id)) return std::vector<StepResult>{};
  auto step_results =
      run_intent_task(*provider, order_id, task, ids::make_ulid(clock_, random_), deadline);
  if (step_results.ok()) record_read(order_id, task, has_foreign_capture(*step_results));
  return step_results;
}

bool IntentSettlements::is_paused(const std::string& order_id) {
  const std::lock_guard lock(mutex_);
  const auto found = foreign_captures_.find(order_id);
  return found != foreign_captures_.end() && clock_.steady_ms() < found->second.next_read_ms;
}

void IntentSettlements::record_read(const std::string& order_id, const ProviderTask& task,
                                    bool foreign_capture) {
  const std::lock_guard lock(mutex_);
  if (!foreign_capture) {
    foreign_captures_.erase(order_id);
    return;
  }
  if (foreign_captures_.size() >= kForeignCapturesMax) foreign_captures_.clear();
  const base::SteadyMs now_ms = clock_.steady_ms();
  const auto [entry, is_new] = foreign_captures_.try_emplace(order_id, ForeignCapture{now_ms});
  const base::DurationMs age_ms = now_ms - entry->second.found_ms;
  if (age_ms > kUnpausedMs)
    entry->second.next_read_ms = now_ms + std::min(age_ms / 2, kSettlementBackoffMaxMs);
  if (!is_new) return;
  telemetry::log(
      telemetry::Level::kError, "foreign_capture",
      {{"order_id", order_id},
       {"intent_id", task.intent_id},
       {"reason", "the payment was captured outside the shop; run 'bookstore orders resolve'"}});
}

}  // namespace bookstore::payment
