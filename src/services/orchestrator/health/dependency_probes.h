#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "base/health_issue.h"
#include "executor_client/client.h"
#include "orchestrator/health/cluster_monitor.h"
#include "process/readiness.h"
#include "rpc/client.h"
#include "rpc/health.h"
#include "telemetry/metrics.h"

namespace bookstore::orchestrator {

// Health issue codes for dependencies, as reported by /readyz.
inline constexpr std::string_view kUnreachable = "unreachable";    // The connection failed.
inline constexpr std::string_view kUnresponsive = "unresponsive";  // The call timed out.
inline constexpr std::string_view kBreakerOpen = "breaker_open";   // Recovers automatically.
inline constexpr std::string_view kForcedOpen = "forced_open";  // Lasts until an operator ends it.
inline constexpr std::string_view kCheckoutClosed = "checkout_closed";
inline constexpr std::string_view kTwoLeaders = "two_leaders";

// Checks the health of the services that a checkout depends on, once per second on its own thread,
// so that /readyz can report without blocking which one is unavailable and why. An instance with a
// name of its own, such as "fraud-2", is also reported as an optional check. Thread-safe.
class DependencyProbes {
 public:
  struct Service {
    std::string name;
    // Returns the current instances, on the probe thread. One healthy instance is enough.
    std::function<std::vector<rpc::Client::Peer>()> peers;
    bool required = true;  // If true, no order can be accepted without the service.
    // Additional check, run on the probe thread when an instance is healthy. Returns why the
    // service still cannot be used, or no issue. May be null.
    std::function<base::HealthIssue(base::Deadline)> extra_check = nullptr;
    // If set, replaces `required` for a service whose need depends on runtime configuration. Called
    // when readiness is reported, so it must be thread-safe and must not block.
    std::function<bool()> required_now = nullptr;
  };
  static constexpr base::DurationMs kIntervalMs = 1'000;
  // Timeout of one health call or `extra_check`.
  static constexpr base::DurationMs kTimeoutMs = 1'000;

  // Registers the checks with `readiness` and starts probing. `readiness` and `clock` must outlive
  // this object.
  DependencyProbes(const std::vector<Service>& services, process::Readiness& readiness,
                   const base::Clock& clock);
  DependencyProbes(const DependencyProbes&) = delete;
  DependencyProbes& operator=(const DependencyProbes&) = delete;

  // Registers the gauge bookstore_dependency_unresponsive for each service.
  void export_metrics(telemetry::Registry& metrics) const;

 private:
  struct Probe;

  const base::Clock& clock_;
  std::vector<std::shared_ptr<Probe>> services_;
  base::PeriodicTask task_;
};

// Returns an issue if this process's circuit breaker rejects calls to the service, which may itself
// be healthy. Returns no issue if calls pass or the next call is the half-open probe. The overload
// for a client returns an issue only if the checkout breakers of all its peers reject calls.
base::HealthIssue breaker_issue(const rpc::BreakerReport& breaker);
base::HealthIssue breaker_issue(const rpc::Client& service);

// Returns the circuit breakers that the failure policy file or an operator's override has forced
// open, as "service/traffic class", such as "inventory/execution".
std::vector<std::string> forced_open_breakers(const failure_policy::ActivePolicy& policies);
// Returns a warning that lists those breakers so that none is forgotten, or no issue if there are
// none.
base::HealthIssue forced_open_warning(const failure_policy::ActivePolicy& policies);

// Returns why the executor cluster cannot accept an order now: checkout is closed, there are two
// leaders, no leader has been reachable for 3 s, the leader is not ready, or its breaker is open.
// Otherwise returns no issue. Records the current leader in `leaders`. Blocks until `deadline` at
// most.
base::HealthIssue executor_issue(executor_client::Client& executor, LeaderHistory& leaders,
                                 base::Deadline deadline);

}  // namespace bookstore::orchestrator
