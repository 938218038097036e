#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string_view>

#include "base/clock.h"
#include "base/random.h"

namespace bookstore::resilience {

// Circuit breaker with a time-based sliding window. It opens after too many failed or slow calls,
// rejects calls for a backoff period, and then admits a few half-open probes that close or reopen
// it. Callers pass in time and randomness. Thread-safe.
//
// Two details differ from common implementations (docs/adr/0044):
// - A permit carries the generation (count of state transitions) in which it was issued, so a call
//   that was admitted in an earlier state cannot affect a later one.
// - A probe's permit expires, so a caller that never reports cannot keep the breaker half-open
//   forever.
class CircuitBreaker {
 public:
  enum class Mode {
    kAutomatic,
    kForcedOpen,  // Rejects all calls, regardless of their outcomes.
    kObserving,   // Admits all calls and only counts them.
  };
  struct Config {
    Mode mode = Mode::kAutomatic;
    base::DurationMs window_ms = 10'000;
    // Minimum number of calls in the window before the rates are evaluated. The same number of
    // consecutive timeouts also trips the breaker, provided that the last of these calls started
    // after the first had ended; otherwise a hung peer would cost every caller a full timeout until
    // the earlier successes leave the window.
    int64_t calls_min = 20;
    // The breaker trips when failed or slow calls reach these percentages of the window's calls.
    int64_t failure_percent = 50;
    int64_t slow_percent = 50;
    base::DurationMs slow_ms = 1'000;  // A call that takes at least this long is slow.
    // Open period, with 20% jitter. It doubles with every failed or slow probe, up to the maximum.
    base::DurationMs open_min_ms = 500;
    base::DurationMs open_max_ms = 5'000;
    // Number of successful probes that close the breaker, at most kProbesMax. The first probe runs
    // alone, because it may wait out a full timeout.
    int64_t probes = 3;
    // If false, slow calls are only counted: they neither trip the breaker nor fail a probe. For
    // calls without a fallback, where a late result is better than none.
    bool trips_when_slow = true;

    bool operator==(const Config&) const = default;
  };
  static constexpr int64_t kProbesMax = 16;
  // This many consecutive failures trip the breaker at any call rate. Calls that overlap count
  // once, because one short fault can fail them all.
  static constexpr int kConsecutiveFailuresMax = 5;

  enum class State { kClosed, kOpen, kHalfOpen, kForcedOpen, kObserving };
  static constexpr std::array kStates = {State::kClosed, State::kOpen, State::kHalfOpen,
                                         State::kForcedOpen, State::kObserving};
  // kTimeout is a failure that used up the caller's deadline. kIgnored is an outcome that the
  // caller caused itself, such as a cancellation; it is not counted. kOverloaded is a call that the
  // peer has shed; it counts only towards the failure rate.
  enum class Outcome { kSuccess, kFailure, kTimeout, kIgnored, kOverloaded };

  // Permission for one call, to be passed to report().
  struct Permit {
    uint64_t generation = 0;
    base::SteadyMs started_at_ms = 0;
    uint32_t probe = 0;  // Probe number; 0 for an ordinary call.

    bool is_probe() const { return probe != 0; }
  };
  // The start or end of an outage, for logging. An outage lasts from the trip to the last
  // successful probe, regardless of failed probes in between.
  struct Change {
    State to = State::kClosed;                   // kOpen or kClosed.
    uint32_t calls = 0, failures = 0, slow = 0;  // kOpen: the counts in the window.
    base::DurationMs duration_ms =
        0;                  // kOpen: time until the first probe. kClosed: length of the outage.
    uint64_t rejected = 0;  // kClosed: calls rejected during the outage.
  };

  // The breaker's state and counters, for status reports.
  struct Snapshot {
    State state = State::kClosed;
    // Time of the trip while open or half-open; otherwise of the last close or mode change. Empty
    // if none of these has happened.
    std::optional<base::SteadyMs> since_ms;
    uint32_t calls = 0, failures = 0, slow = 0;  // Counts in the window.
    uint64_t rejected = 0;                       // Calls rejected since the last trip.
    // kOpen: time until a probe is admitted; 0 if the next call is one.
    base::DurationMs probe_in_ms = 0;

    bool operator==(const Snapshot&) const = default;
  };

  explicit CircuitBreaker(const Config& config);

  // Returns a permit, or empty if the call is rejected. Report every permit exactly once.
  // `lease_ms` must exceed the call's timeout: a probe that is not reported within it can lose its
  // slot to another probe, and its outcome is then ignored.
  std::optional<Permit> acquire(base::SteadyMs now_ms, base::DurationMs lease_ms);
  // Returns whether acquire() would issue a permit now, without changing state. For load balancing.
  bool would_admit(base::SteadyMs now_ms) const;
  // Records the outcome of a call. Returns a Change if this starts or ends an outage.
  std::optional<Change> report(const Permit& permit, Outcome outcome, base::SteadyMs now_ms,
                               base::Random& random);

  // Applies a new configuration. The state is reset only if the mode changes, and the counts only
  // if the window length changes.
  void configure(const Config& config, base::SteadyMs now_ms);

  // Returns the state as of the last call. An open breaker becomes half-open only in acquire(),
  // even if its open period has already ended.
  State state() const;
  Snapshot snapshot(base::SteadyMs now_ms) const;
  // Returns how long a rejected caller should wait before it retries; at least 1 ms.
  base::DurationMs retry_after_ms(base::SteadyMs now_ms) const;

 private:
  struct Bucket {
    int64_t number = -1;  // Time divided by the bucket length, a tenth of the window.
    uint32_t calls = 0, failures = 0, slow = 0;
  };
  struct ProbeSlot {
    uint32_t number = 0;  // 0 if the slot is free.
    base::SteadyMs lease_until_ms = 0;
  };
  static constexpr size_t kBuckets = 10;
  static constexpr base::DurationMs kForcedOpenRetryAfterMs = 5'000;

  void enter_locked(State state);
  void open_locked(base::SteadyMs now_ms, base::Random& random);
  Change close_locked(base::SteadyMs now_ms);
  std::optional<Permit> acquire_probe_locked(base::SteadyMs now_ms, base::DurationMs lease_ms);
  size_t free_probe_slot_locked(base::SteadyMs now_ms) const;
  std::optional<Change> report_probe_locked(const Permit& permit, Outcome outcome, bool slow,
                                            base::SteadyMs now_ms, base::Random& random);
  void count_locked(Outcome outcome, bool slow, base::SteadyMs now_ms);
  bool keeps_failing_locked(const Permit& permit, Outcome outcome, base::SteadyMs now_ms);
  Bucket sum_locked(base::SteadyMs now_ms) const;

  // The current generation if all calls are admitted, otherwise 0. Lock-free fast path of
  // acquire().
  std::atomic<uint64_t> admitting_generation_{0};

  mutable std::mutex mutex_;  // Guards the members below.
  Config config_;
  State state_ = State::kClosed;
  uint64_t generation_ = 0;
  uint32_t consecutive_opens_ = 0;
  base::SteadyMs open_until_ms_ = 0;
  base::SteadyMs tripped_at_ms_ = 0;
  std::optional<base::SteadyMs> closed_at_ms_;
  uint64_t rejected_ = 0;  // Since the last trip.
  int64_t consecutive_timeouts_ = 0;
  base::SteadyMs first_timeout_ms_ = 0;  // End of the first consecutive timeout.
  int64_t consecutive_failures_ = 0;
  base::SteadyMs last_failure_ms_ = 0;  // End of the last of these calls.
  // Used only while half-open.
  std::array<ProbeSlot, kProbesMax> probes_{};
  uint32_t last_probe_ = 0;
  int64_t successful_probes_ = 0;
  std::array<Bucket, kBuckets> buckets_{};
};

std::string_view to_text(CircuitBreaker::State state);

}  // namespace bookstore::resilience
