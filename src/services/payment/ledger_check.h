#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "base/health_issue.h"
#include "payment/provider.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// LedgerCheck detects a database that is older than the payment provider, even if the Raft log was
// rolled back with it. Every provider call follows a committed intent (docs/protocol.md M1), so an
// operation at the provider without a row in payment.ledger proves that the database has lost
// commits. The check then closes checkout with the code `provider_ahead`.
//
// It also looks up the newest approved authorisation at the provider. If that is missing, the
// provider is probably the wrong one. This is only reported, until the provider has that key.
//
// A result applies to one database instance, the value of the SQL function
// payment.database_instance(), which changes with every restart, failover and restore. Thread-safe.
class LedgerCheck {
 public:
  static constexpr size_t kComparedOperations = 256;
  static constexpr base::DurationMs kTimeoutMs = 2'000;

  // Repeats compare() every `interval_ms` on its own thread, beginning after one interval. `pool`
  // and `provider` must outlive the check.
  LedgerCheck(postgres::Pool& pool, ProviderLedger& provider, base::DurationMs interval_ms = 2'000);

  // Compares the provider's newest operations with payment.ledger. Blocks for at most kTimeoutMs.
  // Returns UNAVAILABLE on a mismatch, or the error of the provider or the database. An error does
  // not revoke an earlier pass; a mismatch does.
  absl::Status compare(base::Deadline deadline);

  // Returns true if the last completed comparison passed and was made on `instance`.
  bool passed_on(const std::string& instance) const;
  // Returns why the last comparison did not pass, for the readiness report.
  base::HealthIssue issue() const;

 private:
  struct Comparison {
    std::string instance;
    std::vector<std::string> missing_keys;
    std::string unknown_order;  // authorised according to payment.ledger, but not at the provider
  };
  absl::StatusOr<Comparison> run_comparison(base::Deadline deadline);
  absl::Status record(const absl::StatusOr<Comparison>& comparison);

  postgres::Pool& pool_;
  ProviderLedger& provider_;
  std::timed_mutex comparing_;  // Keeps an older result from overwriting a newer one.
  std::string unknown_order_;   // Of the last comparison. Guarded by `comparing_`.
  mutable std::mutex mutex_;    // Guards the two members below.
  std::string passed_instance_;
  base::HealthIssue issue_ = base::HealthIssue::not_checked();
  base::PeriodicTask task_;
};

}  // namespace bookstore::payment
