#pragma once

#include <deque>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "failure_policy/failure_policy.h"
#include "resilience/circuit_breaker.h"

namespace bookstore::rpc {

// State of this process's circuit breaker for one peer instance and traffic class, as shown by GET
// /admin/v1/breakers.
struct BreakerReport {
  struct Change {
    base::WallMs at_ms = 0;
    resilience::CircuitBreaker::Change change;
    std::string last_error;  // Error of the call that tripped the breaker.
  };

  std::string peer;  // The called service, such as "fraud".
  std::string name;  // Its instance, such as "fraud-2".
  std::string address;
  failure_policy::TrafficClass traffic_class = failure_policy::TrafficClass::kCheckout;
  resilience::CircuitBreaker::Snapshot snapshot;
  bool by_operator = false;     // An operator has overridden the breaker's mode.
  base::WallMs since_ms = 0;    // snapshot.since_ms as wall time; 0 if that is empty.
  std::vector<Change> changes;  // Oldest first.
  // Calls of all classes in flight to the instance. Opening a breaker does not cancel them.
  uint32_t in_flight = 0;
};

// Logs when a breaker opens or closes, and keeps the latest 50 changes for reports. Thread-safe.
class BreakerChanges {
 public:
  // `last` is the status of the call that caused the change.
  void record(const failure_policy::FailurePolicy::Target& target, base::WallMs now_ms,
              const resilience::CircuitBreaker::Change& change, const absl::Status& last);
  std::vector<BreakerReport::Change> latest() const;

 private:
  static constexpr size_t kChangesMax = 50;

  mutable std::mutex mutex_;  // Guards changes_.
  std::deque<BreakerReport::Change> changes_;
};

}  // namespace bookstore::rpc
