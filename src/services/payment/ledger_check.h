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

struct LedgerCheckConfig {
  base::DurationMs interval_ms = 2'000;  // Between two checks on the background thread.
  // The configured provider. Null stands for the sandbox.
  Provider* intents = nullptr;
  // Positive for a provider that limits reads. Only the background thread then reads it: after this
  // time, on a new database instance, after `reconcile`, and with back-off after an error.
  base::DurationMs provider_interval_ms = 0;
  base::DurationMs timeout_ms = 2'000;  // Of one comparison.
};

// LedgerCheck detects a database that is older than the payment provider, even if the Raft log was
// rolled back with it. Every provider call follows a committed ledger entry (docs/protocol.md M1),
// so an operation at the provider without a row in payment.ledger proves that the database has lost
// commits. The check then closes checkout with the code `provider_ahead`.
//
// The capture of a PaymentIntent is not compared, because the provider's dashboard can make one. A
// Commit or Abort reads it from the intent (docs/protocol.md A7). If a `preparing` row has lost the
// id of its confirmed intent, the check stores that id again, so that the hold can be released.
//
// It also looks up the newest approved authorisation at the provider. If that is missing, the
// provider is probably the wrong one. This is only reported, until the provider has that key.
//
// A result applies to one database instance, the value of the SQL function
// payment.database_instance(), which changes with every restart, failover and restore. Thread-safe.
class LedgerCheck {
 public:
  static constexpr size_t kComparedOperations = 256;

  // Starts the background thread, which begins after one interval. `pool`, `provider` and the
  // configuration's intents must outlive the check.
  LedgerCheck(postgres::Pool& pool, ProviderLedger& provider, LedgerCheckConfig config = {});

  // Compares the provider's newest operations with payment.ledger. Blocks for at most the timeout.
  // Returns UNAVAILABLE on a mismatch, or the error of the provider or the database. An error does
  // not revoke an earlier pass; a mismatch does.
  absl::Status compare(base::Deadline deadline);
  // For a call that finds an unchecked database. Equals compare(), unless the provider limits
  // reads; then it wakes the background thread and returns UNAVAILABLE.
  absl::Status request_comparison(base::Deadline deadline);

  // Returns the instance on which the last completed comparison passed, or an empty string.
  std::string passed_instance() const;
  // Returns why the last comparison did not pass, for the readiness report.
  base::HealthIssue issue() const;

 private:
  struct Approval {
    std::string order_id, intent_id;
  };
  struct Comparison {
    std::string instance;
    std::vector<std::string> missing_keys;
    Approval unknown;  // authorised according to payment.ledger, but not at the provider
  };
  bool is_due(base::Deadline deadline);
  absl::StatusOr<bool> provider_has(const Approval& approval, base::Deadline deadline);
  absl::StatusOr<Comparison> run_comparison(base::Deadline deadline);
  absl::Status record(const absl::StatusOr<Comparison>& comparison);

  postgres::Pool& pool_;
  ProviderLedger& provider_;
  const LedgerCheckConfig config_;
  std::timed_mutex comparing_;  // Keeps an older result from overwriting a newer one.
  Approval unknown_;            // Of the last comparison. Guarded by `comparing_`.
  mutable std::mutex mutex_;    // Guards the members below.
  std::string passed_instance_;
  std::string compared_instance_;
  base::SteadyMs next_comparison_ms_ = 0;
  base::DurationMs backoff_ms_ = 0;  // Positive if the last comparison failed with an error.
  base::HealthIssue issue_ = base::HealthIssue::not_checked();
  base::PeriodicTask task_;
};

}  // namespace bookstore::payment
