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
#include "outbox/retention.h"
#include "process/process.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// The retention periods, as command-line options. Each is a duration or "never".
struct RetentionOptions {
  struct Period {
    std::variant<orders::RetentionRule, outbox::RetentionRule> rule;
    std::string name;  // The option is --retain-NAME.
    std::string default_text;
    std::string help;
    std::string text = {};                           // Empty unless the option is given.
    std::optional<base::DurationMs> period_ms = {};  // Set by finalize(). Empty disables the rule.
  };
  static constexpr size_t kRules = 6;

  // Rejected orders come first, so that the other rules do not update rows that are due for
  // deletion.
  std::array<Period, kRules> periods = {{
      {orders::RetentionRule::kRejectedOrders, "rejected-orders", "7d",
       "Time until an order that was rejected at checkout is deleted"},
      {orders::RetentionRule::kUnsoldKeys, "unsold-keys", "24h",
       "Time until the idempotency key of a rejected or failed order is deleted"},
      {orders::RetentionRule::kHistories, "histories", "30d",
       "Time until the event history of a finished order is deleted"},
      {outbox::RetentionRule::kChanges, "changes", "30d",
       "Time until a change is deleted from the change feed"},
      {outbox::RetentionRule::kMessages, "messages", "30d",
       "Time until an e-mail or webhook delivery that is not pending is deleted"},
      {orders::RetentionRule::kPersonalData, "personal-data", "730d",
       "Time until a finished order is anonymised"},
  }};
  base::DurationMs interval_ms = 60'000;
  std::string confirmed_date;  // YYYY-MM-DD in UTC, or empty.

  // Registers the options with `process`.
  void declare(process::Process& process);
  // Parses the periods. Returns InvalidArgument for an invalid period or date.
  absl::Status finalize();
};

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

}  // namespace bookstore::orchestrator
