#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/command_line.h"
#include "fraud_detection/evaluation/periods.h"
#include "fraud_detection/learning/events.h"
#include "fraud_detection/learning/training.h"
#include "fraud_detection/store/models.h"
#include "terminal/console.h"

// The input of `fraud backtest` and `fraud train`: the shop's stored orders and models, or a file
// of events.
namespace bookstore::cli {

struct PastOrderOptions {
  std::filesystem::path events;  // if empty, the shop's orders are used
  fraud_detection::EventFileOptions file;
  std::filesystem::path current_rules;  // if empty, the built-in rules
  std::optional<base::WallMs> from_ms;
  int64_t days = 0;                            // 0: no limit
  base::DurationMs given_label_delay_ms = -1;  // negative: the default for the source
  fraud_detection::TrainingOptions training;

  void declare(CLI::App& command);
  base::DurationMs label_delay_ms() const;
  // Returns the period that --from and --days select among the orders before `end_ms`.
  fraud_detection::Period period(base::WallMs end_ms) const;
};

struct PastOrders {
  fraud_detection::RuleSet rules;
  postgres::Pool* pool = nullptr;              // null for a file
  std::vector<fraud_detection::Event> events;  // empty for the shop
  base::WallMs end_ms = 0;                     // the end of the last day (UTC) that may have orders
  std::vector<std::string> notes;              // what limits the meaning of a result
  std::string rules_mismatch;  // set if the latest order that was read was not scored by `rules`

  // Returns the orders of `period`, oldest first, and updates `notes` and `rules_mismatch`.
  absl::StatusOr<std::vector<fraud_detection::Example>> read(fraud_detection::Period period,
                                                             base::DurationMs label_delay_ms);
};

// Opens the selected source. `shop` must outlive the result.
absl::StatusOr<PastOrders> open_past_orders(Shop& shop, const PastOrderOptions& options);

// Shows on a terminal that step `step` (from 0) of `steps` is running, until it is destroyed.
class ShownStep {
 public:
  ShownStep(const std::string& description, uint64_t step, uint64_t steps);
  ~ShownStep() { console_.end_progress(); }

 private:
  terminal::Console console_{stderr};
};

// Returns the model with this version. The error of an unknown or invalid model names the version.
absl::StatusOr<fraud_detection::Model> find_stored_model(
    const std::vector<fraud_detection::store::StoredModel>& models, const std::string& version);

// Returns YYYY-MM-DD in UTC.
std::string format_utc_date(base::WallMs time_ms);

}  // namespace bookstore::cli
