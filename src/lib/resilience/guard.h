#pragma once

#include <atomic>
#include <mutex>
#include <optional>

#include "base/clock.h"
#include "base/random.h"
#include "resilience/circuit_breaker.h"
#include "resilience/failure_policy.h"
#include "resilience/retry_budget.h"

namespace bookstore::resilience {

// All that stands between a caller and one target for one kind of work: how long a call may take,
// whether there is one, and whether it may be repeated. Follows the policy in force. Any thread.
class Guard {
 public:
  // `policies` outlives it.
  Guard(FailurePolicy::Target target, const PolicyInForce& policies);

  struct Admission {
    base::DurationMs time_ms = 0;  // of the call: what it has, and what it may have
    std::optional<CircuitBreaker::Permit> permit;
    // Its caller has lost his time elsewhere: when this call runs out of it, the target is not to
    // blame.
    bool hurried = false;
  };
  // `left_ms`: what is left of its caller's time. No permit: spared by the breaker or, with
  // `time_ms` 0, too late to be of any use.
  Admission admit(base::DurationMs left_ms, bool long_poll, base::SteadyMs now_ms);
  // After `retries` repetitions. A trial is one call: its failure says enough.
  bool may_retry(const CircuitBreaker::Permit& permit, int retries);
  // How long a call may be without an answer before a second one is sent beside it; 0: for ever.
  base::DurationMs hedge_after_ms(base::SteadyMs now_ms);
  // A hedge is paid for as a retry is, and a target that is in doubt gets none.
  bool may_hedge();
  base::DurationMs deadline_ms() const { return deadline_ms_; }

  CircuitBreaker& breaker() { return breaker_; }
  const CircuitBreaker& breaker() const { return breaker_; }
  const FailurePolicy::Target& target() const { return target_; }
  // Before somebody looks: a change may have come since the last call.
  void follow(base::SteadyMs now_ms);

 private:
  const FailurePolicy::Target target_;
  const PolicyInForce& policies_;
  std::mutex following_;
  std::atomic<uint64_t> version_;
  std::atomic<base::DurationMs> deadline_ms_, least_ms_, hedge_after_ms_;
  std::atomic<int64_t> retries_, retry_percent_;
  CircuitBreaker breaker_;
  RetryBudget budget_;
};

}  // namespace bookstore::resilience
