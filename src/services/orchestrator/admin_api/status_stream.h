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

// GET /admin/v1/events: how the platform does, for the console, as Server-Sent Events. `cluster` is
// the order executor's group and the services, whenever one of them comes or goes and each second;
// `second` has the orders. One thread looks for all viewers, and seldom while there are none: who
// comes hears first what was seen in the last five minutes, because one who is woken by an alarm
// wants to know how it began. Any thread.
class PlatformWatch {
 public:
  static constexpr base::DurationMs kLookMs = 250;  // so soon a change is seen
  static constexpr base::DurationMs kUnwatchedMs = 2'000;
  static constexpr base::DurationMs kKeptMs = 300'000;

  // All outlive this, and this the HTTP server.
  PlatformWatch(const Shop& shop, const process::Readiness& readiness);
  ~PlatformWatch();
  PlatformWatch(const PlatformWatch&) = delete;
  PlatformWatch& operator=(const PlatformWatch&) = delete;

  void stream(const std::shared_ptr<http::Exchange>& exchange);
  // Ends all streams, and lets none begin: the process drains.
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
  std::string shape_;             // who was there at the last look; the thread's own
  mutable std::mutex mutex_;      // guards what follows but task_
  Viewers viewers_;
  std::deque<Kept> kept_;
  bool idle_ = false;  // True while task_ waits for the first viewer.
  base::PeriodicTask task_;
};

}  // namespace bookstore::orchestrator
