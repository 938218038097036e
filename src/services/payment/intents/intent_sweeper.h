#pragma once

#include <cstdint>
#include <mutex>

#include "absl/status/statusor.h"
#include "base/concurrency/periodic_task.h"
#include "base/health_issue.h"
#include "payment/payments.h"
#include "postgres/pool.h"
#include "telemetry/metrics.h"

namespace bookstore::payment {

// IntentSweeper cancels the PaymentIntents of orders that have ended unsold (docs/protocol.md A5 to
// A7). Before it tries a row, it postpones the row's next try: by 2 s, doubling up to
// kSettlementBackoffMaxMs. Rows with the fewest tries go first. Any number of sweepers may run
// against one database. Thread-safe.
class IntentSweeper {
 public:
  struct Config {
    base::DurationMs interval_ms = 1'000;
    // Rows per transaction, and threads for their first tries.
    size_t rows_max = 8;
    // Time after which the sweeper continues without the responses that are still missing.
    base::DurationMs wait_ms = 1'000;
    // If set, nothing is swept until this check has passed on the database.
    LedgerCheck* ledger_check = nullptr;
  };
  // The unfinished PaymentIntents of all replicas.
  struct Backlog {
    int64_t open_holds = 0;
    int64_t unreleased = 0;  // Their orders have ended unsold.
    int64_t oldest_unreleased_seconds = 0;
    int64_t foreign_captures = 0;
    std::string foreign_capture_order = {};  // One of them.
  };
  // Starts the background thread. The references and the ledger check must outlive the sweeper.
  IntentSweeper(postgres::Pool& pool, IntentSettlements& intents, Config config);

  // Tries every row that is due, then updates backlog(). Blocks on the database and the provider.
  absl::Status sweep(base::Deadline deadline);
  // Returns the backlog after the last sweep.
  Backlog backlog() const;
  // Reports a capture that was made outside the shop, or an intent that is still not canceled five
  // minutes after its order ended.
  base::HealthIssue issue() const;
  // This object must outlive the last metrics.render().
  void export_metrics(telemetry::Registry& metrics) const;

 private:
  absl::Status sweep_due_rows(base::Deadline deadline);
  absl::Status read_backlog(base::Deadline deadline);

  postgres::Pool& pool_;
  const Config config_;
  const selling::PaymentProvider provider_;
  // Has threads of its own, so that a backlog cannot delay the coordinator's captures.
  Payments payments_;
  mutable std::mutex mutex_;  // Guards backlog_.
  Backlog backlog_;
  base::PeriodicTask task_;
};

// Returns FAILED_PRECONDITION if a provider other than `provider` has unfinished payments, except
// for sandbox payments that can only be aborted. Blocks on the database.
absl::Status check_provider_switch(postgres::Pool& pool, selling::PaymentProvider provider,
                                   base::Deadline deadline);

}  // namespace bookstore::payment
