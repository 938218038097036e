#pragma once

#include <deque>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "resilience/circuit_breaker.h"
#include "resilience/failure_policy.h"

namespace bookstore::rpc {

// How this process stands to one of a service's processes for one kind of work, for people: whether
// it is asked, and why not.
struct BreakerReport {
  struct Change {
    base::WallMs at_ms = 0;
    resilience::CircuitBreaker::Change change;
    std::string last_error;  // of the call that tripped it
  };

  std::string peer;  // the service, as the failure policy names it
  std::string name;  // the process: Client::Peer::name
  std::string address;
  resilience::Work work = resilience::Work::kCheckout;
  resilience::CircuitBreaker::View now;
  bool by_operator = false;     // the state is his word, and neither the calls' nor the file's
  base::WallMs since_ms = 0;    // of the state; 0: it never tripped
  std::vector<Change> changes;  // oldest first
  uint32_t under_way = 0;       // calls of any kind to that process: no breaker takes one back
};

// The last times that a breaker tripped and closed: in the log, and here for who looks. Any thread.
class BreakerChanges {
 public:
  // `last`: what the call ended with that made the change.
  void note(const resilience::FailurePolicy::Target& target, base::WallMs now_ms,
            const resilience::CircuitBreaker::Change& change, const absl::Status& last);
  std::vector<BreakerReport::Change> latest() const;

 private:
  static constexpr size_t kKept = 50;

  mutable std::mutex mutex_;  // guards changes_
  std::deque<BreakerReport::Change> changes_;
};

}  // namespace bookstore::rpc
