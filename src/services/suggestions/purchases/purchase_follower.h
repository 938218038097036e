#pragma once

#include <memory>
#include <mutex>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "postgres/listener.h"
#include "suggestions/purchases/purchase_store.h"
#include "telemetry/metrics.h"

namespace bookstore::suggestions {

// Background worker that updates the co-purchase counts (how many buyers bought each book and each
// pair of books) from completed orders. It counts new orders, then waits on the PostgreSQL
// notification channel orders_completed. After a restart it resumes from the stored cursor.
// Database errors are retried with exponential backoff from `retry_first_ms` to `retry_max_ms`.
class PurchaseFollower {
 public:
  struct Config {
    std::string conninfo;     // For the LISTEN connection.
    size_t batch_size = 256;  // Orders per transaction.
    // Orders that complete within this window are counted in one transaction. It is also the
    // polling interval while an older open transaction holds back completed orders.
    base::DurationMs debounce_ms = 1'000;
    // After this long without a notification, polls for orders in case one was lost, and refreshes
    // the scores.
    base::DurationMs recheck_ms = 60'000;
    base::DurationMs retry_first_ms = 250;
    base::DurationMs retry_max_ms = 10'000;
  };
  // All arguments must outlive the follower.
  PurchaseFollower(Config config, postgres::Pool& pool, const base::Clock& clock,
                   telemetry::Registry& metrics);
  PurchaseFollower(const PurchaseFollower&) = delete;
  PurchaseFollower& operator=(const PurchaseFollower&) = delete;

  // Starts the thread. Call at most once. The destructor waits for the current batch, which has a
  // 10 s deadline.
  void start();
  // Returns why the counts are not up to date, or "" if they are. For the readiness report.
  // Thread-safe.
  std::string lag_reason() const;

 private:
  base::DurationMs run_once(const std::stop_token& stop);
  absl::Status listen();
  // Counts new orders. Returns false if an open transaction still holds some back.
  absl::StatusOr<bool> catch_up(const std::stop_token& stop);
  absl::Status wait_for_orders(const std::stop_token& stop);
  void set_lag_reason(std::string reason);
  base::Deadline deadline() const;

  const Config config_;
  PurchaseStore store_;
  const base::Clock& clock_;
  telemetry::Counter& orders_;
  telemetry::Counter& failures_;
  mutable std::mutex mutex_;  // Guards lag_reason_.
  std::string lag_reason_ = "the orders have not been read yet";
  std::unique_ptr<postgres::Listener> listener_;  // Used only by task_.
  int64_t retries_ = 0;                           // Consecutive failures. Used only by task_.
  base::PeriodicTask task_;
};

}  // namespace bookstore::suggestions
