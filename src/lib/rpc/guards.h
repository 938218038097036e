#pragma once

#include <array>
#include <atomic>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/random.h"
#include "resilience/guard.h"
#include "rpc/breaker_report.h"
#include "rpc/client.h"

namespace bookstore::rpc {

// What stands before the calls to one process, a guard for each kind of work, and what the log and
// people hear of them. Private to rpc. Any thread.
class Guards {
 public:
  // `config` outlives it; `peer` is one of its processes.
  Guards(const Client::Config& config, Client::Peer peer, const base::Clock& clock,
         base::Random& random);

  struct Line {
    resilience::Guard guard;
    BreakerChanges changes = {};
    std::atomic<bool> used{false};
  };
  Line& of(resilience::Work work);
  // Whether a call of that kind would be let through now.
  bool lets_pass(resilience::Work work, base::SteadyMs now_ms) const;

  // How a call ended that was admitted.
  struct Ended {
    resilience::CircuitBreaker::Permit permit;
    std::string_view method;
    std::string_view order_id;
    const absl::Status& status;
    int attempts = 0;
    bool cancelled_by_us = false;
    bool hurried = false;  // see resilience::Guard::Admission
    bool long_poll = false;
  };
  // To the breaker and, where the peer has failed, to the log.
  void report(Line& line, Ended ended);

  std::vector<BreakerReport> reports();

 private:
  const Client::Config& config_;
  const Client::Peer peer_;
  const base::Clock& clock_;
  base::Random& random_;
  std::array<Line, resilience::kWorks.size()> lines_;
};

}  // namespace bookstore::rpc
