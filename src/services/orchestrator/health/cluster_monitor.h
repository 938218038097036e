#pragma once

#include <atomic>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "executor_client/client.h"
#include "postgres/pool.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// Reads from the database what the executor cluster cannot report about itself: which cluster id is
// this shop's, and how long accepted orders have been waiting. Thread-safe.
class ClusterMonitor {
 public:
  // The arguments must outlive this object.
  ClusterMonitor(postgres::Pool& pool, executor_client::Client& executor, const base::Clock& clock)
      : pool_(pool), executor_(executor), clock_(clock) {}

  // Calls poll() periodically on its own thread. Call at most once.
  void start();
  // Passes the database's cluster id to the executor client and, if `with_orders`, updates the
  // gauge. Blocks. If a read fails, the previous value remains.
  void poll(bool with_orders);
  // `metrics` must not be rendered after this object is destroyed.
  void export_metrics(telemetry::Registry& metrics) const;

 private:
  postgres::Pool& pool_;
  executor_client::Client& executor_;
  const base::Clock& clock_;
  std::atomic<base::DurationMs> oldest_order_age_ms_{0};
  base::PeriodicTask task_;
};

}  // namespace bookstore::orchestrator
