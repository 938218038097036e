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
#include "orchestrator/admin_api/leader_history.h"
#include "process/readiness.h"
#include "rpc/client.h"
#include "rpc/health.h"

namespace bookstore::orchestrator {

// Health issue codes for dependencies, as reported by /readyz.
inline constexpr std::string_view kUnreachable = "unreachable";    // The connection failed.
inline constexpr std::string_view kUnresponsive = "unresponsive";  // The call timed out.
inline constexpr std::string_view kBreakerOpen = "breaker_open";   // Recovers automatically.
inline constexpr std::string_view kForcedOpen = "forced_open";  // Lasts until an operator ends it.

// Checks the health of the services that a checkout depends on, once per second on its own thread,
// so that /readyz can report without blocking which one is unavailable and why.
class DependencyProbes {
 public:
  struct Service {
    std::string name;
    std::vector<std::string> addresses;  // One healthy address is enough.
    bool required = true;                // If true, no order can be accepted without the service.
    // Additional check, run when an address is healthy. Returns why the service still cannot be
    // used, or no issue. May be null.
    std::function<base::HealthIssue(base::Deadline)> extra_check = nullptr;
    // With several addresses, also reports each as an optional check: "fraud-1", "fraud-2".
    bool report_each = false;
    // Overrides `required` where the failure policy decides it. May be null.
    std::function<bool()> required_now = nullptr;
  };
  static constexpr base::DurationMs kIntervalMs = 1'000;
  static constexpr base::DurationMs kTimeoutMs = 300;

  // Registers the checks with `readiness` and starts probing. `readiness` and `clock` must outlive
  // this object.
  DependencyProbes(std::vector<Service> services, process::Readiness& readiness,
                   const base::Clock& clock);
  DependencyProbes(const DependencyProbes&) = delete;
  DependencyProbes& operator=(const DependencyProbes&) = delete;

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

// Returns the breakers forced open by the policy file or an override, such as
// "inventory/execution".
std::vector<std::string> forced_open_breakers(const resilience::ActivePolicy& policies);
// Returns a warning that lists those breakers so that none is forgotten, or no issue if there are
// none.
base::HealthIssue forced_open_warning(const resilience::ActivePolicy& policies);

// Returns why the executor cannot accept an order now: there is no reachable leader, the leader is
// not ready, or its breaker is open. Records the current leader in `leaders`. Blocks until
// `deadline` at most.
base::HealthIssue executor_issue(executor_client::Client& executor, LeaderHistory& leaders,
                                 base::Deadline deadline);

}  // namespace bookstore::orchestrator
