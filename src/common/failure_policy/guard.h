#pragma once

#include <atomic>
#include <mutex>
#include <optional>

#include "base/clock.h"
#include "base/random.h"
#include "failure_policy/failure_policy.h"
#include "resilience/circuit_breaker.h"
#include "resilience/retry_budget.h"

namespace bookstore::failure_policy {

// Guard decides whether a call to one service may start, be retried or be hedged. It combines the
// deadline, circuit breaker and retry budget that the failure policy (data/failure_policy.json)
// sets for that service and traffic class, and picks up policy changes automatically. Thread-safe.
class Guard {
 public:
  // `policies` must outlive the guard.
  Guard(FailurePolicy::Target target, const ActivePolicy& policies);

  struct Admission {
    // The caller's remaining time, capped at the policy's deadline unless the call is `uncapped`.
    base::DurationMs timeout_ms = 0;
    std::optional<resilience::CircuitBreaker::Permit> permit;
    // True if the caller had less than 100 ms and less than the policy's deadline left, so that a
    // timeout must not count against the target.
    bool deadline_near = false;
  };
  // Decides whether a call may start. `remaining_ms` is the time until the caller's deadline; an
  // `uncapped` call may use all of it. If the result has no permit, either too little time remains
  // (`timeout_ms` is 0) or the breaker rejected the call. Pass a permit to breaker().report()
  // exactly once.
  Admission admit(base::DurationMs remaining_ms, bool uncapped, base::SteadyMs now_ms);
  // Returns whether a call that was retried `retries` times may be retried again, and if so charges
  // the retry budget. A half-open probe is never retried.
  bool may_retry(const resilience::CircuitBreaker::Permit& permit, int retries);
  // Returns the delay after which a hedged request is sent, or 0 if hedging is disabled.
  base::DurationMs hedge_after_ms(base::SteadyMs now_ms);
  // Returns whether a hedged request may be sent, which requires a closed breaker, and if so
  // charges the retry budget.
  bool may_hedge();
  base::DurationMs deadline_ms() const { return deadline_ms_; }
  bool mandatory() const { return mandatory_; }

  resilience::CircuitBreaker& breaker() { return breaker_; }
  const resilience::CircuitBreaker& breaker() const { return breaker_; }
  const FailurePolicy::Target& target() const { return target_; }
  // Applies policy changes made since the last call. Call it before reading the breaker's state.
  void refresh(base::SteadyMs now_ms);

 private:
  const FailurePolicy::Target target_;
  const ActivePolicy& policies_;
  std::mutex refresh_mutex_;
  std::atomic<uint64_t> version_;
  std::atomic<base::DurationMs> deadline_ms_, min_remaining_ms_, hedge_after_ms_;
  std::atomic<int64_t> retries_, retry_percent_;
  std::atomic<bool> mandatory_{false};
  resilience::CircuitBreaker breaker_;
  resilience::RetryBudget budget_;
};

}  // namespace bookstore::failure_policy
