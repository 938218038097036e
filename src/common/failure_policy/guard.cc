#include "failure_policy/guard.h"

#include <algorithm>
#include <utility>

namespace bookstore::failure_policy {
namespace {

// Added to a probe's lease, because a caller reports shortly after the call's deadline.
constexpr base::DurationMs kReportGraceMs = 1'000;
// A healthy process on a busy host can pause this long, so shorter timeouts prove nothing.
constexpr base::DurationMs kSignificantTimeoutMs = 100;

}  // namespace

Guard::Guard(FailurePolicy::Target target, const ActivePolicy& policies)
    : target_(std::move(target)),
      policies_(policies),
      version_(0),
      deadline_ms_(0),
      min_remaining_ms_(0),
      hedge_after_ms_(0),
      retries_(0),
      retry_percent_(0),
      breaker_(policies.for_target(target_).breaker) {
  refresh(0);
}

void Guard::refresh(base::SteadyMs now_ms) {
  if (version_.load(std::memory_order_acquire) == policies_.version()) return;
  const std::lock_guard lock(refresh_mutex_);
  // Read before the policy, so that a concurrent change is picked up by the next call.
  const uint64_t version = policies_.version();
  if (version_.load(std::memory_order_relaxed) == version) return;
  const CallPolicy policy = policies_.for_target(target_);
  deadline_ms_ = policy.deadline_ms;
  min_remaining_ms_ = policy.min_remaining_ms;
  hedge_after_ms_ = policy.hedge_after_ms;
  mandatory_ = policy.mandatory;
  retries_ = policy.retries;
  retry_percent_ = policy.retry_percent;
  breaker_.configure(policy.breaker, now_ms);
  version_.store(version, std::memory_order_release);
}

Guard::Admission Guard::admit(base::DurationMs remaining_ms, bool uncapped, base::SteadyMs now_ms) {
  refresh(now_ms);
  Admission admission;
  if (remaining_ms <= 0 || remaining_ms < min_remaining_ms_.load(std::memory_order_relaxed))
    return admission;
  const base::DurationMs policy_deadline_ms = deadline_ms_.load(std::memory_order_relaxed);
  admission.timeout_ms = uncapped ? remaining_ms : std::min(remaining_ms, policy_deadline_ms);
  admission.deadline_near = remaining_ms < std::min(policy_deadline_ms, kSignificantTimeoutMs);
  admission.permit = breaker_.acquire(now_ms, admission.timeout_ms + kReportGraceMs);
  if (admission.permit) budget_.on_call(retry_percent_.load(std::memory_order_relaxed));
  return admission;
}

bool Guard::may_retry(const resilience::CircuitBreaker::Permit& permit, int retries) {
  return !permit.is_probe() && retries < retries_.load(std::memory_order_relaxed) &&
         budget_.try_spend();
}

base::DurationMs Guard::hedge_after_ms(base::SteadyMs now_ms) {
  refresh(now_ms);
  return hedge_after_ms_.load(std::memory_order_relaxed);
}

bool Guard::may_hedge() {
  return breaker_.state() == resilience::CircuitBreaker::State::kClosed && budget_.try_spend();
}

}  // namespace bookstore::failure_policy
