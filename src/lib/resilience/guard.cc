#include "resilience/guard.h"

#include <algorithm>
#include <utility>

namespace bookstore::resilience {
namespace {

// Added to a probe's lease, because a caller reports shortly after the call's deadline.
constexpr base::DurationMs kReportMs = 1'000;
// A healthy process on a busy host can pause this long, so shorter timeouts prove nothing.
constexpr base::DurationMs kTellingSilenceMs = 100;

}  // namespace

Guard::Guard(FailurePolicy::Target target, const PolicyInForce& policies)
    : target_(std::move(target)),
      policies_(policies),
      version_(0),
      deadline_ms_(0),
      least_ms_(0),
      hedge_after_ms_(0),
      retries_(0),
      retry_percent_(0),
      breaker_(policies.of(target_).breaker) {
  follow(0);
}

void Guard::follow(base::SteadyMs now_ms) {
  if (version_.load(std::memory_order_acquire) == policies_.version()) return;
  const std::lock_guard lock(following_);
  // Read before the policy, so that a concurrent change is picked up by the next call.
  const uint64_t version = policies_.version();
  if (version_.load(std::memory_order_relaxed) == version) return;
  const CallPolicy policy = policies_.of(target_);
  deadline_ms_ = policy.deadline_ms;
  least_ms_ = policy.least_ms;
  hedge_after_ms_ = policy.hedge_after_ms;
  retries_ = policy.retries;
  retry_percent_ = policy.retry_percent;
  breaker_.configure(policy.breaker, now_ms);
  version_.store(version, std::memory_order_release);
}

Guard::Admission Guard::admit(base::DurationMs left_ms, bool long_poll, base::SteadyMs now_ms) {
  follow(now_ms);
  Admission admission;
  if (left_ms <= 0 || left_ms < least_ms_.load(std::memory_order_relaxed)) return admission;
  const base::DurationMs own_ms = deadline_ms_.load(std::memory_order_relaxed);
  admission.time_ms = long_poll ? left_ms : std::min(left_ms, own_ms);
  admission.hurried = left_ms < std::min(own_ms, kTellingSilenceMs);
  admission.permit = breaker_.acquire(now_ms, admission.time_ms + kReportMs);
  if (admission.permit) budget_.on_call(retry_percent_.load(std::memory_order_relaxed));
  return admission;
}

bool Guard::may_retry(const CircuitBreaker::Permit& permit, int retries) {
  return !permit.is_trial() && retries < retries_.load(std::memory_order_relaxed) && budget_.take();
}

base::DurationMs Guard::hedge_after_ms(base::SteadyMs now_ms) {
  follow(now_ms);
  return hedge_after_ms_.load(std::memory_order_relaxed);
}

bool Guard::may_hedge() {
  return breaker_.state() == CircuitBreaker::State::kClosed && budget_.take();
}

}  // namespace bookstore::resilience
