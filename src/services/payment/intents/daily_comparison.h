#pragma once

#include <cstdint>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/concurrency/periodic_task.h"
#include "base/health_issue.h"
#include "payment/provider.h"
#include "payment/refunds/refund_ledger.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// DailyComparison lists the provider's recent payments once a day and reports money that the
// provider has captured or holds against the payment rows, such as a capture in its dashboard
// (docs/protocol.md A10). `audit` lists those differences. For a refund or a dispute that differs,
// it requests a refund sync instead. Thread-safe.
class DailyComparison {
 public:
  // Runs on its own thread, first after `initial_delay_ms`. The references must outlive it.
  DailyComparison(postgres::Pool& pool, ProviderLedger& provider, DisputeLedger& disputes,
                  base::DurationMs initial_delay_ms = 600'000);

  // Compares now, blocking on the provider and the database, and returns the number of operations
  // that contradict their payment row. After an error in listing them, the previous result stays in
  // place.
  absl::StatusOr<int64_t> compare(std::stop_token stop = {});

  // Returns the result of the last complete comparison, or 0 before the first.
  int64_t differences() const;
  // Returns a warning if there are differences or the last comparison failed.
  base::HealthIssue issue() const;

 private:
  absl::Status compare_disputes(const std::stop_token& stop);
  absl::StatusOr<int64_t> count_differences(const std::stop_token& stop);

  postgres::Pool& pool_;
  ProviderLedger& provider_;
  DisputeLedger& disputes_;
  mutable std::mutex mutex_;  // Guards the two members below.
  int64_t differences_ = 0;
  absl::Status last_error_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::payment
