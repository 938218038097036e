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

// Codes of the troubles with another service.
inline constexpr std::string_view kUnreachable = "unreachable";   // nobody listens there
inline constexpr std::string_view kNoAnswer = "no_answer";        // it hangs
inline constexpr std::string_view kBreakerOpen = "breaker_open";  // ends by itself
inline constexpr std::string_view kSwitchedOff = "switched_off";  // ends when a person says so

// Asks every service that a checkout needs for its health, once a second on a thread of its own,
// so that /readyz can say at once which one is missing and why.
class Dependencies {
 public:
  struct Service {
    std::string name;
    std::vector<std::string> addresses;  // one that serves is enough
    bool required = true;                // without it no order can be accepted
    // Why one that serves can do no work all the same; none: it can. May be null.
    std::function<base::Trouble(base::Deadline)> reason = nullptr;
    // Of several addresses each is shown, too: "fraud-1", "fraud-2". Nothing needs a single one.
    bool show_each = false;
    // Where the failure policy says whether it is required. May be null.
    std::function<bool()> required_now = nullptr;
  };
  static constexpr base::DurationMs kIntervalMs = 1'000;
  static constexpr base::DurationMs kTimeoutMs = 300;

  // Reports to `readiness`, which outlives this; so does `clock`.
  Dependencies(std::vector<Service> services, process::Readiness& readiness,
               const base::Clock& clock);
  Dependencies(const Dependencies&) = delete;
  Dependencies& operator=(const Dependencies&) = delete;

 private:
  struct Probed;

  const base::Clock& clock_;
  std::vector<std::shared_ptr<Probed>> services_;
  base::PeriodicTask task_;
};

// Why orders are not even sent to this service now, for whom it may look well: our breaker is open.
// None: they are, or the next one is the trial that may close it.
base::Trouble spared_reason(const rpc::BreakerReport& breaker);
base::Trouble spared_reason(const rpc::Client& service);

// "inventory/execution": the breakers that a person has forced open, by the file or by hand.
std::vector<std::string> switched_off(const resilience::PolicyInForce& policies);
// Of those, lest one be forgotten. None: there are none.
base::Trouble switched_off_remark(const resilience::PolicyInForce& policies);

// What the executor's leader says against taking an order now, or why no order is sent to it. Who
// it is goes to `leaders`.
base::Trouble executor_reason(executor_client::Client& executor, LeaderLog& leaders,
                              base::Deadline deadline);

}  // namespace bookstore::orchestrator
