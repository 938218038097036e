#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "api/call.h"
#include "base/concurrency/periodic_task.h"
#include "failure_policy/failure_policy.h"
#include "operators/access.h"
#include "orchestrator/health/backup_monitor.h"
#include "orchestrator/health/cluster_monitor.h"
#include "orders/routes/checkout_stats.h"
#include "process/readiness.h"

namespace bookstore::orchestrator {

// Serves GET /admin/v1/events, the live system status of the operator console, as Server-Sent
// Events of two types:
// - `cluster` has the status of the executor cluster and the services. It is sent once per second
//   and whenever the leader, a member's role or a service's health changes.
// - `second` has the checkout statistics and the counts of unfinished orders. It is sent once per
//   second.
//
// One thread polls for all viewers, and continues at a lower rate without viewers. A new viewer
// first receives the last five minutes of events, so that an operator who responds to an alert can
// see how the incident began. Thread-safe.
class StatusStream {
 public:
  static constexpr base::DurationMs kPollIntervalMs = 250;  // While there are viewers.
  static constexpr base::DurationMs kIdlePollIntervalMs = 2'000;
  static constexpr base::DurationMs kHistoryMs = 300'000;

  struct Sources {
    postgres::Pool& pool;
    executor_client::Client& executor;
    LeaderHistory& leaders;
    const BackupMonitor& backup;
    order_routes::CheckoutStats& checkout_stats;
    const failure_policy::ActivePolicy& policies;
    const process::Readiness& readiness;
    const operators::Access* operator_access;  // Null if the admin routes are disabled.
    const base::Clock& clock;
  };

  // The sources must outlive this object, which must outlive the HTTP server.
  explicit StatusStream(const Sources& sources);
  ~StatusStream();
  StatusStream(const StatusStream&) = delete;
  StatusStream& operator=(const StatusStream&) = delete;

  // Adds `exchange` as a viewer. Returns `overloaded` after stop() or if there are 50 viewers.
  api::DeferredResult stream(const std::shared_ptr<http::Exchange>& exchange);
  // Ends all streams and rejects new ones. Called when the process drains.
  void stop();
  size_t viewers() const;

 private:
  using Viewers = std::set<std::shared_ptr<http::Exchange>>;
  struct HistoryEntry {
    base::SteadyMs at_ms;
    std::string events;
  };

  base::DurationMs poll();
  std::string sample(bool with_orders);
  void add_to_history(std::string events);
  std::string history() const;
  void remove_viewer(const http::Exchange* exchange);

  const Sources sources_;
  base::SteadyMs next_second_ms_ = 0;  // When the next `second` event is due. Used only by task_.
  std::string signature_;              // status_signature() of the last sample. Used only by task_.
  mutable std::mutex mutex_;           // Guards the members below, except task_.
  Viewers viewers_;
  std::deque<HistoryEntry> history_;
  bool idle_ = false;  // True while task_ waits for the first viewer.
  base::PeriodicTask task_;
};

// Adds the routes for the executor cluster's status, its leader changes and the stream. The
// arguments must outlive the server.
void add_cluster_routes(api::Routes& routes, executor_client::Client& executor,
                        const LeaderHistory& leaders, StatusStream& status_stream);

// Returns the schema LeaderChange. Exposed for tests.
json::Object leader_json(const LeaderHistory::Change& change);

}  // namespace bookstore::orchestrator
