#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "base/concurrency/periodic_task.h"
#include "http/router.h"
#include "orchestrator/route_context.h"
#include "process/readiness.h"

namespace bookstore::orchestrator {

// Serves GET /admin/v1/events, the console's live platform status, as Server-Sent Events:
// - `cluster` has the status of the executor cluster and the services. It is sent once per second
//   and whenever the leader, a member's role or a service's health changes.
// - `second` has the checkout statistics and the pending orders. It is sent once per second.
//
// One thread polls for all viewers, and continues at a lower rate without viewers. A new viewer
// first receives the last five minutes of events, so that an operator who responds to an alert can
// see how the incident began. Thread-safe.
class PlatformWatch {
 public:
  static constexpr base::DurationMs kLookMs = 250;  // While there are viewers.
  static constexpr base::DurationMs kUnwatchedMs = 2'000;
  static constexpr base::DurationMs kKeptMs = 300'000;

  // The arguments must outlive this object, which must outlive the HTTP server.
  PlatformWatch(const Shop& shop, const process::Readiness& readiness);
  ~PlatformWatch();
  PlatformWatch(const PlatformWatch&) = delete;
  PlatformWatch& operator=(const PlatformWatch&) = delete;

  // Adds `exchange` as a viewer. Responds with 503 after stop() or at the viewer limit.
  void stream(const std::shared_ptr<http::Exchange>& exchange);
  // Ends all streams and rejects new ones. Called when the process drains.
  void stop();
  size_t viewers() const;

 private:
  using Viewers = std::set<std::shared_ptr<http::Exchange>>;
  struct Kept {
    base::SteadyMs at_ms;
    std::string events;
  };

  base::DurationMs poll();
  std::string look(bool with_orders);
  void keep(std::string events);
  std::string history();
  void forget(const http::Exchange* exchange);

  const Shop& shop_;
  const process::Readiness& readiness_;
  base::SteadyMs second_ms_ = 0;  // When the next `second` event is due. Used only by task_.
  std::string shape_;  // status_signature() of the last sample. Used only by task_.
  mutable std::mutex mutex_;  // Guards the members below, except task_.
  Viewers viewers_;
  std::deque<Kept> kept_;
  bool idle_ = false;  // True while task_ waits for the first viewer.
  base::PeriodicTask task_;
};

}  // namespace bookstore::orchestrator
