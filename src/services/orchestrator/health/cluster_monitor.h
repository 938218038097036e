#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <mutex>
#include <vector>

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

// Records the last 200 Raft leader changes of the executor cluster that this process observed, for
// GET /admin/v1/leaders and /readyz. DependencyProbes feeds it once per second, and StatusStream
// more often while an operator console is open. Thread-safe.
class LeaderHistory {
 public:
  explicit LeaderHistory(const base::Clock& clock)
      : clock_(clock), last_seen_steady_ms_(clock.steady_ms()) {}

  static constexpr base::DurationMs kRetentionMs = 3'600'000;

  struct Change {
    base::WallMs at_ms = 0;  // When the new leader was first observed.
    uint64_t leader = 0, term = 0;
    uint64_t previous_leader = 0;  // Member id, like `leader`; 0 if unknown.
    // Upper bound on the time without a leader, measured from the last poll that saw the previous
    // one; 0 if that is unknown.
    base::DurationMs leaderless_ms = 0;
  };

  // Records the result of one status poll of all members. A leader with a higher term than before
  // is a change, even if it is the same member.
  void record(const std::vector<executor_client::MemberStatus>& members);
  // Returns the changes of the last hour, oldest first.
  std::vector<Change> last_hour() const;
  // Returns the time since a leader was last observed, or since construction if none was.
  base::DurationMs since_last_seen_ms() const;

 private:
  static constexpr size_t kChangesMax = 200;

  const base::Clock& clock_;
  mutable std::mutex mutex_;  // Guards the members below.
  uint64_t leader_ = 0, term_ = 0;
  base::WallMs last_seen_ms_ = 0;
  base::SteadyMs last_seen_steady_ms_;  // Same instant as last_seen_ms_, on the steady clock.
  std::deque<Change> changes_;
};

}  // namespace bookstore::orchestrator
