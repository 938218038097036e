#include "resilience/circuit_breaker.h"

#include <algorithm>
#include <utility>

#include "base/backoff.h"

namespace bookstore::resilience {
namespace {

CircuitBreaker::State initial_state(CircuitBreaker::Mode mode) {
  switch (mode) {
    case CircuitBreaker::Mode::kForcedOpen:
      return CircuitBreaker::State::kForcedOpen;
    case CircuitBreaker::Mode::kObserving:
      return CircuitBreaker::State::kObserving;
    case CircuitBreaker::Mode::kAutomatic:
      break;
  }
  return CircuitBreaker::State::kClosed;
}

}  // namespace

std::string_view to_text(CircuitBreaker::State state) {
  switch (state) {
    case CircuitBreaker::State::kClosed:
      return "closed";
    case CircuitBreaker::State::kOpen:
      return "open";
    case CircuitBreaker::State::kHalfOpen:
      return "half_open";
    case CircuitBreaker::State::kForcedOpen:
      return "forced_open";
    case CircuitBreaker::State::kObserving:
      return "observing";
  }
  return "";
}

CircuitBreaker::CircuitBreaker(const Config& config) : config_(config) {
  enter_locked(initial_state(config.mode));
}

// Every state transition starts a new generation, which invalidates all outstanding permits.
void CircuitBreaker::enter_locked(State state) {
  state_ = state;
  ++generation_;
  probes_.fill(ProbeSlot{});
  successful_probes_ = 0;
  consecutive_timeouts_ = consecutive_failures_ = 0;
  const bool admits_all = state == State::kClosed || state == State::kObserving;
  admitting_generation_.store(admits_all ? generation_ : 0, std::memory_order_release);
}

std::optional<CircuitBreaker::Permit> CircuitBreaker::acquire(base::SteadyMs now_ms,
                                                              base::DurationMs lease_ms) {
  if (const uint64_t generation = admitting_generation_.load(std::memory_order_acquire);
      generation != 0)
    return Permit{generation, now_ms, 0};
  const std::lock_guard lock(mutex_);
  if (state_ == State::kOpen && now_ms >= open_until_ms_) enter_locked(State::kHalfOpen);
  std::optional<Permit> permit;
  if (state_ == State::kHalfOpen) {
    permit = acquire_probe_locked(now_ms, lease_ms);
  } else if (state_ == State::kClosed || state_ == State::kObserving) {
    permit = Permit{generation_, now_ms, 0};  // The breaker closed after the fast-path check.
  }
  if (!permit) ++rejected_;
  return permit;
}

bool CircuitBreaker::would_admit(base::SteadyMs now_ms) const {
  if (admitting_generation_.load(std::memory_order_acquire) != 0) return true;
  const std::lock_guard lock(mutex_);
  if (state_ == State::kOpen) return now_ms >= open_until_ms_;
  if (state_ == State::kHalfOpen) return free_probe_slot_locked(now_ms) < probes_.size();
  return state_ != State::kForcedOpen;
}

// Returns the index of a free probe slot, or probes_.size() if the allowed probes are all in
// flight.
size_t CircuitBreaker::free_probe_slot_locked(base::SteadyMs now_ms) const {
  const int64_t max_concurrent = successful_probes_ == 0 ? 1 : std::min(config_.probes, kProbesMax);
  const auto end = probes_.begin() + max_concurrent;
  const auto slot = std::find_if(probes_.begin(), end, [now_ms](const ProbeSlot& probe) {
    return probe.number == 0 || now_ms >= probe.lease_until_ms;
  });
  return slot == end ? probes_.size() : static_cast<size_t>(slot - probes_.begin());
}

std::optional<CircuitBreaker::Permit> CircuitBreaker::acquire_probe_locked(
    base::SteadyMs now_ms, base::DurationMs lease_ms) {
  const size_t slot = free_probe_slot_locked(now_ms);
  if (slot == probes_.size()) return {};
  if (++last_probe_ == 0) ++last_probe_;
  probes_[slot] = {last_probe_, now_ms + std::max<base::DurationMs>(1, lease_ms)};
  return Permit{generation_, now_ms, last_probe_};
}

std::optional<CircuitBreaker::Change> CircuitBreaker::report(const Permit& permit, Outcome outcome,
                                                             base::SteadyMs now_ms,
                                                             base::Random& random) {
  const std::lock_guard lock(mutex_);
  if (permit.generation != generation_) return {};
  const bool slow = now_ms - permit.started_at_ms >= config_.slow_ms;
  const bool too_slow = slow && config_.trips_when_slow;
  if (state_ == State::kHalfOpen)
    return report_probe_locked(permit, outcome, too_slow, now_ms, random);
  if (outcome == Outcome::kIgnored) return {};
  count_locked(outcome, slow, now_ms);
  const bool keeps_failing = keeps_failing_locked(permit, outcome, now_ms);
  if (state_ != State::kClosed || (outcome == Outcome::kSuccess && !too_slow)) return {};
  const Bucket recent = sum_locked(now_ms);
  const bool tripped =
      keeps_failing || (recent.calls >= config_.calls_min &&
                        (100 * int64_t{recent.failures} >= config_.failure_percent * recent.calls ||
                         (config_.trips_when_slow &&
                          100 * int64_t{recent.slow} >= config_.slow_percent * recent.calls)));
  if (!tripped) return {};
  tripped_at_ms_ = now_ms;
  rejected_ = 0;
  consecutive_opens_ = 0;
  open_locked(now_ms, random);
  return Change{State::kOpen, recent.calls, recent.failures, recent.slow, open_until_ms_ - now_ms};
}

// Updates the consecutive failures and timeouts. Returns true if either trips the breaker.
bool CircuitBreaker::keeps_failing_locked(const Permit& permit, Outcome outcome,
                                          base::SteadyMs now_ms) {
  consecutive_timeouts_ = outcome == Outcome::kTimeout ? consecutive_timeouts_ + 1 : 0;
  if (consecutive_timeouts_ == 1) first_timeout_ms_ = now_ms;
  if (outcome == Outcome::kSuccess) {
    consecutive_failures_ = 0;
  } else if (outcome != Outcome::kOverloaded && permit.started_at_ms >= last_failure_ms_) {
    ++consecutive_failures_;
    last_failure_ms_ = now_ms;
  }
  // Any number of concurrent timeouts can stem from one short pause. The peer counts as hung only
  // if this call started after the first of the timeouts ended.
  const bool hangs =
      consecutive_timeouts_ >= config_.calls_min && permit.started_at_ms >= first_timeout_ms_;
  return hangs || consecutive_failures_ >= kConsecutiveFailuresMax;
}

std::optional<CircuitBreaker::Change> CircuitBreaker::report_probe_locked(
    const Permit& permit, Outcome outcome, bool slow, base::SteadyMs now_ms, base::Random& random) {
  const auto probe = std::find_if(probes_.begin(), probes_.end(), [&permit](const ProbeSlot& one) {
    return one.number == permit.probe;
  });
  // The lease expired and another probe took the slot.
  if (probe == probes_.end() || permit.probe == 0) return {};
  *probe = ProbeSlot{};
  if (outcome == Outcome::kIgnored) return {};
  if (outcome != Outcome::kSuccess || slow) {
    open_locked(now_ms, random);
    return {};
  }
  if (++successful_probes_ < std::min(config_.probes, kProbesMax)) return {};
  return close_locked(now_ms);
}

void CircuitBreaker::open_locked(base::SteadyMs now_ms, base::Random& random) {
  // Jitter keeps many callers from retrying at the same time. It only shortens the period, so that
  // the maximum holds.
  const base::DurationMs open_ms = base::Backoff{config_.open_min_ms, config_.open_max_ms}.delay_ms(
      consecutive_opens_, {.below_percent = 20}, random);
  enter_locked(State::kOpen);
  ++consecutive_opens_;
  open_until_ms_ = now_ms + open_ms;
}

CircuitBreaker::Change CircuitBreaker::close_locked(base::SteadyMs now_ms) {
  enter_locked(State::kClosed);
  consecutive_opens_ = 0;
  closed_at_ms_ = now_ms;
  buckets_.fill(Bucket{});
  return {.to = State::kClosed, .duration_ms = now_ms - tripped_at_ms_, .rejected = rejected_};
}

void CircuitBreaker::count_locked(Outcome outcome, bool slow, base::SteadyMs now_ms) {
  const int64_t number = now_ms * static_cast<int64_t>(kBuckets) / config_.window_ms;
  Bucket& bucket = buckets_[static_cast<size_t>(number) % kBuckets];
  if (bucket.number != number) bucket = Bucket{.number = number};
  ++bucket.calls;
  bucket.failures += outcome == Outcome::kSuccess ? 0 : 1;
  bucket.slow += slow ? 1 : 0;
}

CircuitBreaker::Bucket CircuitBreaker::sum_locked(base::SteadyMs now_ms) const {
  const int64_t newest = now_ms * static_cast<int64_t>(kBuckets) / config_.window_ms;
  Bucket sum;
  for (const Bucket& bucket : buckets_) {
    if (bucket.number <= newest - static_cast<int64_t>(kBuckets)) continue;
    sum.calls += bucket.calls;
    sum.failures += bucket.failures;
    sum.slow += bucket.slow;
  }
  return sum;
}

void CircuitBreaker::configure(const Config& config, base::SteadyMs now_ms) {
  const std::lock_guard lock(mutex_);
  const Config before = std::exchange(config_, config);
  if (config.window_ms != before.window_ms) buckets_.fill(Bucket{});
  if (config.mode == before.mode) return;
  enter_locked(initial_state(config.mode));
  consecutive_opens_ = 0;
  rejected_ = 0;
  tripped_at_ms_ = now_ms;
  closed_at_ms_ = now_ms;
}

CircuitBreaker::State CircuitBreaker::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

CircuitBreaker::Snapshot CircuitBreaker::snapshot(base::SteadyMs now_ms) const {
  const std::lock_guard lock(mutex_);
  const Bucket recent = sum_locked(now_ms);
  Snapshot result{.state = state_,
                  .since_ms = closed_at_ms_,
                  .calls = recent.calls,
                  .failures = recent.failures,
                  .slow = recent.slow,
                  .rejected = rejected_};
  if (state_ == State::kOpen || state_ == State::kHalfOpen) result.since_ms = tripped_at_ms_;
  if (state_ == State::kOpen) {
    result.probe_in_ms = std::max<base::DurationMs>(0, open_until_ms_ - now_ms);
  }
  return result;
}

base::DurationMs CircuitBreaker::retry_after_ms(base::SteadyMs now_ms) const {
  const std::lock_guard lock(mutex_);
  if (state_ == State::kForcedOpen) return kForcedOpenRetryAfterMs;
  base::SteadyMs until_ms = open_until_ms_;
  if (state_ == State::kHalfOpen) {
    until_ms = now_ms + config_.open_min_ms;  // Probes usually finish before their leases end.
  }
  return std::max<base::DurationMs>(1, until_ms - now_ms);
}

}  // namespace bookstore::resilience
