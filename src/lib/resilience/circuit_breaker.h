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

// After too many failures or slow calls in a window of time it refuses for a while, then lets a few
// trial calls decide. Pure: time and randomness come in. Any thread.
//
// Two things others get wrong (docs/adr/0044): a permit names the generation it was given in, so
// that a call of an earlier state decides nothing in a later one; and a trial's permit is a lease,
// so that a caller who never reports cannot keep the breaker half-open for ever.
class CircuitBreaker {
 public:
  enum class Mode {
    kAutomatic,
    kForcedOpen,  // nobody is asked, whatever the calls say
    kObserving,   // everybody passes; it only counts
  };
  struct Config {
    Mode mode = Mode::kAutomatic;
    base::DurationMs window_ms = 10'000;
    // In the window, before it judges. As many silences in a row trip it at once: a peer that hangs
    // would else cost every caller its time until the good calls of the window are forgotten.
    int64_t calls_min = 20;
    int64_t failure_percent = 50;
    int64_t slow_percent = 50;
    base::DurationMs slow_ms = 1'000;
    base::DurationMs open_min_ms = 500;  // doubles with every failed trial
    base::DurationMs open_max_ms = 5'000;
    // As many good ones close it. The first goes alone: it may have to wait for nothing.
    int64_t trials = 3;

    bool operator==(const Config&) const = default;
  };
  static constexpr int64_t kTrialsMax = 16;

  enum class State { kClosed, kOpen, kHalfOpen, kForcedOpen, kObserving };
  static constexpr std::array kStates = {State::kClosed, State::kOpen, State::kHalfOpen,
                                         State::kForcedOpen, State::kObserving};
  // kSilence: a failure that took all the time its caller had. kIgnored: our own doing.
  enum class Outcome { kSuccess, kFailure, kSilence, kIgnored };

  struct Permit {
    uint64_t generation = 0;
    base::SteadyMs started_at_ms = 0;
    uint32_t trial = 0;  // 0: an ordinary call

    bool is_trial() const { return trial != 0; }
  };
  // What a caller may want to tell: from the trip to the last good trial it is one outage, however
  // many trials fail in between.
  struct Change {
    State to = State::kClosed;                   // kOpen or kClosed
    uint32_t calls = 0, failures = 0, slow = 0;  // kOpen: those of the window
    base::DurationMs ms = 0;  // kOpen: until the first trial; kClosed: since then
    uint64_t refused = 0;     // kClosed: calls that it spared the peer
  };

  // For people.
  struct View {
    State state = State::kClosed;
    // From the trip on, also while trials fail; from the last good trial on; from when a person
    // decided. Empty: never tripped.
    std::optional<base::SteadyMs> since_ms;
    uint32_t calls = 0, failures = 0, slow = 0;  // of the window
    uint64_t refused = 0;                        // since the last trip
    base::DurationMs trial_in_ms = 0;            // kOpen: 0 when the next call is one

    bool operator==(const View&) const = default;
  };

  explicit CircuitBreaker(const Config& config);

  // Empty: refused. Report every permit once. A trial that is not reported within `lease_ms`, which
  // is longer than the call may take, makes room for another and decides nothing any more.
  std::optional<Permit> acquire(base::SteadyMs now_ms, base::DurationMs lease_ms);
  // Whether acquire() would give a permit now, for who can choose whom to ask. Changes nothing.
  bool lets_pass(base::SteadyMs now_ms) const;
  std::optional<Change> report(const Permit& permit, Outcome outcome, base::SteadyMs now_ms,
                               base::Random& random);

  // What is known stays known, unless the mode is another.
  void configure(const Config& config, base::SteadyMs now_ms);

  // As of the last call: an open breaker whose time is over still says open until somebody asks to
  // pass.
  State state() const;
  View view(base::SteadyMs now_ms) const;
  // How long a refused caller should wait, at least 1.
  base::DurationMs retry_after_ms(base::SteadyMs now_ms) const;

 private:
  struct Bucket {
    int64_t number = -1;  // of its tenth of a window since time began
    uint32_t calls = 0, failures = 0, slow = 0;
  };
  struct Trial {
    uint32_t number = 0;  // 0: free
    base::SteadyMs lease_until_ms = 0;
  };
  static constexpr size_t kBuckets = 10;
  static constexpr base::DurationMs kForcedAskAgainMs = 5'000;

  void enter_locked(State state);
  void open_locked(base::SteadyMs now_ms, base::Random& random);
  Change close_locked(base::SteadyMs now_ms);
  std::optional<Permit> try_locked(base::SteadyMs now_ms, base::DurationMs lease_ms);
  size_t free_trial_locked(base::SteadyMs now_ms) const;
  std::optional<Change> judge_trial_locked(const Permit& permit, Outcome outcome, bool slow,
                                           base::SteadyMs now_ms, base::Random& random);
  void count_locked(Outcome outcome, bool slow, base::SteadyMs now_ms);
  Bucket sum_locked(base::SteadyMs now_ms) const;

  // The generation in which everybody passes, 0 where not: all that an ordinary call reads.
  std::atomic<uint64_t> passing_{0};

  mutable std::mutex mutex_;  // guards what follows
  Config config_;
  State state_ = State::kClosed;
  uint64_t generation_ = 0;
  uint32_t consecutive_opens_ = 0;
  base::SteadyMs open_until_ms_ = 0;
  base::SteadyMs tripped_at_ms_ = 0;
  std::optional<base::SteadyMs> closed_at_ms_;
  uint64_t refused_ = 0;                 // since the trip
  int64_t silences_ = 0;                 // in a row
  base::SteadyMs first_silence_ms_ = 0;  // when the first of them ended
  // Half-open only.
  std::array<Trial, kTrialsMax> trials_{};
  uint32_t last_trial_ = 0;
  int64_t good_trials_ = 0;
  std::array<Bucket, kBuckets> buckets_{};
};

std::string_view to_text(CircuitBreaker::State state);

}  // namespace bookstore::resilience
