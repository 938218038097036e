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

// Keeps the co-purchase counts in step with the completed orders, on a thread of its own: counts
// what is new, then waits for orders_completed. A restart goes on where the cursor stands. A lost
// database is tried again with growing pauses.
class PurchaseFollower {
 public:
  struct Config {
    std::string conninfo;  // of the session that listens
    size_t batch = 256;    // orders counted in one transaction
    // Orders come in crowds: what completes within this time is counted together.
    base::DurationMs gather_ms = 500;
    // A look without a notification, and the scores anew: one may be lost.
    base::DurationMs recheck_ms = 60'000;
    base::DurationMs retry_first_ms = 250;
    base::DurationMs retry_max_ms = 10'000;
  };
  // Counts in the database of `pool`. All arguments outlive the follower.
  PurchaseFollower(Config config, postgres::Pool& pool, const base::Clock& clock,
                   telemetry::Registry& metrics);
  PurchaseFollower(const PurchaseFollower&) = delete;
  PurchaseFollower& operator=(const PurchaseFollower&) = delete;

  // Starts the thread. Call at most once. The destructor waits for the current batch.
  void start();
  // For a readiness report: why counting stands still; empty while it does not. Any thread.
  std::string behind() const;

 private:
  base::DurationMs run_once(const std::stop_token& stop);
  absl::Status listen();
  // Counts new orders. Returns false if an open transaction still holds some back.
  absl::StatusOr<bool> catch_up(const std::stop_token& stop);
  absl::Status wait_for_orders(const std::stop_token& stop);
  void set_behind(std::string reason);
  base::Deadline deadline() const;

  const Config config_;
  PurchaseStore store_;
  const base::Clock& clock_;
  telemetry::Counter& orders_;
  telemetry::Counter& failures_;
  mutable std::mutex mutex_;  // guards behind_
  std::string behind_ = "the orders have not been read yet";
  std::unique_ptr<postgres::Listener> listener_;  // Used only by task_.
  int64_t retries_ = 0;                           // Consecutive failures. Used only by task_.
  base::PeriodicTask task_;
};

}  // namespace bookstore::suggestions
