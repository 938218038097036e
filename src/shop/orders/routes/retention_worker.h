#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <variant>

#include "absl/status/statusor.h"
#include "base/concurrency/periodic_task.h"
#include "checkout/submission/clock_jump_guard.h"
#include "orders/personal_data.h"
#include "outbox/store.h"
#include "process/options.h"
#include "telemetry/metrics.h"

namespace bookstore::order_routes {

// The retention periods, as command-line options. Each is a duration or "never".
struct RetentionOptions {
  struct Period {
    std::variant<orders::RetentionRule, outbox::RetentionRule> rule;
    std::string name;                                // The option is --retain-NAME.
    bool is_set = false;                             // False if `period_ms` is the default.
    std::optional<base::DurationMs> period_ms = {};  // Empty disables the rule.
  };
  static constexpr size_t kRules = 6;

  // Rejected orders come first, so that the other rules do not update rows that are due for
  // deletion.
  std::array<Period, kRules> periods = {{
      {orders::RetentionRule::kRejectedOrders, "rejected-orders"},
      {orders::RetentionRule::kUnsoldKeys, "unsold-keys"},
      {orders::RetentionRule::kHistories, "histories"},
      {outbox::RetentionRule::kChanges, "changes"},
      {outbox::RetentionRule::kMessages, "messages"},
      {orders::RetentionRule::kPersonalData, "personal-data"},
  }};
  base::DurationMs interval_ms = base::PeriodicTask::kNever;
  std::string confirmed_date;  // YYYY-MM-DD in UTC, or empty.
};

RetentionOptions read_retention_options(const process::Options& values);

// Applies the retention periods on a background thread, in small batches. The first run is one
// interval after construction. Every orchestrator has a worker; the database serialises them.
class RetentionWorker {
 public:
  static constexpr size_t kBatchOrders = 200;

  // `pool` and its clock must outlive the worker.
  RetentionWorker(RetentionOptions options, postgres::Pool& pool);

  // Runs one batch of every rule and returns the delay until the next run, which is short if a
  // batch was full. Does nothing while there is a pause_reason(), or for an hour after the database
  // clock has jumped forward. Public for tests; not thread-safe.
  base::DurationMs run_once();

  // Returns why the database clock is not trusted and what to do, or "". Thread-safe.
  std::string pause_reason() const;

  // `metrics` must not be rendered after this object is destroyed.
  void export_metrics(telemetry::Registry& metrics) const;

 private:
  // Updates pause_reason(). Returns true if data may be deleted by its age.
  bool check_clock();
  // Returns the configured period and stores it. If none is configured, returns the longer of the
  // default and the stored period. Nullopt means never.
  absl::StatusOr<std::optional<base::DurationMs>> period_in_effect(
      const RetentionOptions::Period& period);
  // Returns the number of orders, changes or messages to which the rule was applied.
  absl::StatusOr<size_t> apply(const RetentionOptions::Period& period, base::DurationMs period_ms);
  void record_failure(const std::string& step, const absl::Status& status);

  const RetentionOptions options_;
  postgres::Pool& pool_;
  checkout::ClockJumpGuard clock_jump_guard_;
  std::array<std::atomic<uint64_t>, RetentionOptions::kRules> orders_ = {};
  std::atomic<uint64_t> failures_ = 0;
  mutable std::mutex mutex_;  // Guards pause_reason_.
  std::string pause_reason_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::order_routes
