#pragma once

#include <array>
#include <atomic>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/random.h"
#include "failure_policy/guard.h"
#include "rpc/breaker_report.h"
#include "rpc/client.h"

namespace bookstore::rpc {

// The failure_policy::Guard objects (deadline, circuit breaker and retry budget) that a client
// keeps for one server process, one per traffic class, with their logging and reports. Internal to
// rpc. Thread-safe.
class Guards {
 public:
  // `config` must outlive this object. `peer` is one of its instances.
  Guards(const Client::Config& config, Client::Peer peer, const base::Clock& clock,
         base::Random& random);

  struct Entry {
    failure_policy::Guard guard;
    BreakerChanges changes = {};
    std::atomic<bool> used{false};
  };
  // Returns the entry of a traffic class and marks it as used, so that reports() includes it.
  Entry& of(failure_policy::TrafficClass traffic_class);
  // Returns whether the breaker of that traffic class would admit a call now.
  bool would_admit(failure_policy::TrafficClass traffic_class, base::SteadyMs now_ms) const;

  // The result of an admitted call.
  struct CallResult {
    resilience::CircuitBreaker::Permit permit;
    std::string_view method;
    std::string_view order_id;
    const absl::Status& status;
    int attempts = 0;
    bool cancelled_locally = false;
    bool deadline_near = false;  // Too little time was left for a timeout to count as a failure.
    bool long_poll = false;
    bool shortened = false;  // A mandatory call whose deadline left time for another instance.
  };
  // Reports the result to the breaker. UNAVAILABLE, INTERNAL, UNKNOWN, RESOURCE_EXHAUSTED and
  // DEADLINE_EXCEEDED count as failures and are logged; any other status counts as a success. Local
  // cancellations, and timeouts with `deadline_near` or `shortened`, are not counted.
  void report(Entry& entry, CallResult result);

  // Returns a report for the client's main traffic class and for each used or overridden one.
  std::vector<BreakerReport> reports();

 private:
  const Client::Config& config_;
  const Client::Peer peer_;
  const base::Clock& clock_;
  base::Random& random_;
  std::array<Entry, failure_policy::kTrafficClasses.size()> entries_;
};

}  // namespace bookstore::rpc
