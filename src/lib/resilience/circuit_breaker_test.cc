#include "resilience/circuit_breaker.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <vector>

namespace bookstore::resilience {
namespace {

using Outcome = CircuitBreaker::Outcome;
using State = CircuitBreaker::State;

class CircuitBreakerTest : public ::testing::Test {
 protected:
  void call(Outcome outcome, base::DurationMs duration_ms = 1) {
    const auto permit = breaker_.acquire(now_ms_, kLeaseMs);
    ASSERT_TRUE(permit);
    now_ms_ += duration_ms;
    breaker_.report(*permit, outcome, now_ms_, random_);
  }
  void trip() {
    for (int i = 0; i < 5; ++i) call(Outcome::kFailure);
    ASSERT_EQ(breaker_.state(), State::kOpen);
  }
  void wait_until_open_time_is_over() { now_ms_ += breaker_.retry_after_ms(now_ms_); }

  static constexpr base::DurationMs kLeaseMs = 2'000;
  base::SteadyMs now_ms_ = 1'000'000;
  base::SeededRandom random_{1};
  CircuitBreaker breaker_{CircuitBreaker::Config{}};
};

TEST_F(CircuitBreakerTest, ShedCallsOpenOnlyAfterMinimumNumberOfCalls) {
  for (int i = 0; i < 19; ++i) call(Outcome::kOverloaded);
  EXPECT_EQ(breaker_.state(), State::kClosed);
  call(Outcome::kOverloaded);
  EXPECT_EQ(breaker_.state(), State::kOpen);
  EXPECT_FALSE(breaker_.acquire(now_ms_, kLeaseMs));
}

TEST_F(CircuitBreakerTest, ConsecutiveTimeoutsOpenDespiteEarlierSuccesses) {
  for (int i = 0; i < 1'000; ++i) call(Outcome::kSuccess);
  for (int i = 0; i < 4; ++i) call(Outcome::kTimeout);
  call(Outcome::kSuccess);  // Resets the count of consecutive timeouts.
  for (int i = 0; i < 4; ++i) call(Outcome::kTimeout);
  EXPECT_EQ(breaker_.state(), State::kClosed);
  call(Outcome::kTimeout);
  EXPECT_EQ(breaker_.state(), State::kOpen);
}

TEST_F(CircuitBreakerTest, FiveConsecutiveFailuresOpenAtAnyCallRate) {
  for (int i = 0; i < 5; ++i) {
    now_ms_ += 3'600'000;
    call(Outcome::kIgnored);
    call(Outcome::kOverloaded);
    call(i % 2 == 0 ? Outcome::kFailure : Outcome::kTimeout);
  }
  EXPECT_EQ(breaker_.state(), State::kOpen);
}

TEST_F(CircuitBreakerTest, OverlappingFailuresCountOnce) {
  const auto permit = *breaker_.acquire(now_ms_, kLeaseMs);
  for (int i = 0; i < 10; ++i) breaker_.report(permit, Outcome::kFailure, ++now_ms_, random_);
  for (int i = 0; i < 4; ++i) call(Outcome::kFailure);
  EXPECT_EQ(breaker_.state(), State::kOpen);
}

TEST_F(CircuitBreakerTest, LongestOpenPeriodVariesBelowTheMaximum) {
  trip();
  std::set<base::DurationMs> periods_ms;
  for (int i = 0; i < 100; ++i) {
    now_ms_ += 5'000;
    call(Outcome::kFailure);
    periods_ms.insert(breaker_.retry_after_ms(now_ms_));
  }
  EXPECT_GT(periods_ms.size(), 80u);
}

TEST_F(CircuitBreakerTest, ConcurrentTimeoutsFromOnePauseDoNotOpen) {
  for (int i = 0; i < 1'000; ++i) call(Outcome::kSuccess);
  std::vector<CircuitBreaker::Permit> waiting;
  waiting.reserve(40);
  for (int i = 0; i < 40; ++i) waiting.push_back(*breaker_.acquire(now_ms_, kLeaseMs));
  now_ms_ += 300;
  for (const auto& permit : waiting) breaker_.report(permit, Outcome::kTimeout, now_ms_, random_);
  EXPECT_EQ(breaker_.state(), State::kClosed);
  call(Outcome::kTimeout, 300);
  EXPECT_EQ(breaker_.state(), State::kOpen) << "a call started after the pause timed out too";
}

TEST_F(CircuitBreakerTest, SnapshotShowsOneOutageFromTripToClose) {
  EXPECT_EQ(breaker_.snapshot(now_ms_).since_ms, std::nullopt);
  trip();
  const base::SteadyMs tripped_ms = now_ms_;
  EXPECT_EQ(breaker_.snapshot(now_ms_).failures, 5u);
  EXPECT_GT(breaker_.snapshot(now_ms_).probe_in_ms, 0);
  EXPECT_FALSE(breaker_.acquire(now_ms_, kLeaseMs));
  wait_until_open_time_is_over();
  call(Outcome::kFailure);
  EXPECT_EQ(breaker_.snapshot(now_ms_).since_ms, tripped_ms);
  EXPECT_EQ(breaker_.snapshot(now_ms_).rejected, 1u);
  wait_until_open_time_is_over();
  for (int i = 0; i < 3; ++i) call(Outcome::kSuccess);
  EXPECT_EQ(breaker_.snapshot(now_ms_).state, State::kClosed);
  EXPECT_EQ(breaker_.snapshot(now_ms_).since_ms, now_ms_);
}

TEST_F(CircuitBreakerTest, WouldAdmitPredictsAcquireWithoutChangingState) {
  EXPECT_TRUE(breaker_.would_admit(now_ms_));
  trip();
  EXPECT_FALSE(breaker_.would_admit(now_ms_));
  wait_until_open_time_is_over();
  EXPECT_TRUE(breaker_.would_admit(now_ms_));
  EXPECT_EQ(breaker_.state(), State::kOpen) << "only acquire() makes it half-open";
  call(Outcome::kSuccess);
  std::vector<CircuitBreaker::Permit> probes;
  while (breaker_.would_admit(now_ms_)) probes.push_back(*breaker_.acquire(now_ms_, kLeaseMs));
  EXPECT_EQ(probes.size(), 3u);
  EXPECT_FALSE(breaker_.acquire(now_ms_, kLeaseMs));
  for (const auto& probe : probes) breaker_.report(probe, Outcome::kSuccess, now_ms_, random_);
  EXPECT_TRUE(breaker_.would_admit(now_ms_));
  breaker_.configure({.mode = CircuitBreaker::Mode::kForcedOpen}, now_ms_);
  EXPECT_FALSE(breaker_.would_admit(now_ms_));
  breaker_.configure({.mode = CircuitBreaker::Mode::kObserving}, now_ms_);
  EXPECT_TRUE(breaker_.would_admit(now_ms_));
}

TEST_F(CircuitBreakerTest, FailuresOutsideWindowAreNotCounted) {
  for (int i = 0; i < 19; ++i) call(Outcome::kOverloaded);
  now_ms_ += 11'000;
  for (int i = 0; i < 19; ++i) call(Outcome::kOverloaded);
  EXPECT_EQ(breaker_.state(), State::kClosed);
}

TEST_F(CircuitBreakerTest, SlowCallsOpenBreaker) {
  for (int i = 0; i < 20 && breaker_.state() == State::kClosed; ++i) {
    const auto permit = breaker_.acquire(now_ms_, kLeaseMs);
    breaker_.report(*permit, Outcome::kSuccess, now_ms_ + 1'000, random_);
  }
  EXPECT_EQ(breaker_.state(), State::kOpen);
}

TEST_F(CircuitBreakerTest, FailedProbeExtendsOpenPeriodAndThreeSuccessesClose) {
  trip();
  const base::DurationMs first_ms = breaker_.retry_after_ms(now_ms_);
  wait_until_open_time_is_over();
  call(Outcome::kFailure);
  EXPECT_EQ(breaker_.state(), State::kOpen);
  EXPECT_GT(breaker_.retry_after_ms(now_ms_), first_ms);
  wait_until_open_time_is_over();
  for (int i = 0; i < 3; ++i) call(Outcome::kSuccess);
  EXPECT_EQ(breaker_.state(), State::kClosed);
}

// An outage must produce two log lines, not one per probe.
TEST_F(CircuitBreakerTest, ReportsChangeOnlyAtStartAndEndOfOutage) {
  std::vector<CircuitBreaker::Change> changes;
  const auto try_call = [&](Outcome outcome) {
    const auto permit = breaker_.acquire(now_ms_, kLeaseMs);
    if (!permit) return;
    if (const auto change = breaker_.report(*permit, outcome, now_ms_, random_))
      changes.push_back(*change);
  };
  for (int i = 0; i < 10; ++i) try_call(Outcome::kFailure);  // The last five are rejected.
  ASSERT_EQ(changes.size(), 1u);
  EXPECT_EQ(changes[0].to, State::kOpen);
  EXPECT_EQ(changes[0].failures, 5u);
  EXPECT_EQ(changes[0].duration_ms, breaker_.retry_after_ms(now_ms_));
  const base::SteadyMs tripped_at_ms = now_ms_;
  wait_until_open_time_is_over();
  try_call(Outcome::kFailure);
  EXPECT_EQ(changes.size(), 1u) << "a failed probe belongs to the same outage";
  wait_until_open_time_is_over();
  for (int i = 0; i < 3; ++i) try_call(Outcome::kSuccess);
  ASSERT_EQ(changes.size(), 2u);
  EXPECT_EQ(changes[1].to, State::kClosed);
  EXPECT_EQ(changes[1].duration_ms, now_ms_ - tripped_at_ms);
  EXPECT_EQ(changes[1].rejected, 5u);
}

TEST_F(CircuitBreakerTest, IgnoresOutcomeFromEarlierGeneration) {
  const auto slow_call = breaker_.acquire(now_ms_, kLeaseMs);
  trip();
  wait_until_open_time_is_over();
  const auto probe = breaker_.acquire(now_ms_, kLeaseMs);
  ASSERT_TRUE(probe);
  breaker_.report(*slow_call, Outcome::kFailure, now_ms_, random_);
  EXPECT_EQ(breaker_.state(), State::kHalfOpen);
}

TEST_F(CircuitBreakerTest, ExpiredProbeLeaseFreesSlot) {
  trip();
  wait_until_open_time_is_over();
  const auto lost = breaker_.acquire(now_ms_, kLeaseMs);
  ASSERT_TRUE(lost);
  EXPECT_FALSE(breaker_.acquire(now_ms_, kLeaseMs)) << "the first probe must run alone";
  now_ms_ += kLeaseMs;
  call(Outcome::kSuccess);
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(breaker_.acquire(now_ms_, kLeaseMs));
  EXPECT_FALSE(breaker_.acquire(now_ms_, kLeaseMs));
  breaker_.report(*lost, Outcome::kFailure, now_ms_, random_);
  EXPECT_EQ(breaker_.state(), State::kHalfOpen) << "the expired probe must be ignored";
}

TEST_F(CircuitBreakerTest, UnreportedProbeDoesNotPreventClosing) {
  trip();
  wait_until_open_time_is_over();
  call(Outcome::kSuccess);
  ASSERT_TRUE(breaker_.acquire(now_ms_, kLeaseMs));  // Never reported.
  for (int i = 0; i < 2; ++i) call(Outcome::kSuccess);
  EXPECT_EQ(breaker_.state(), State::kClosed);
}

TEST_F(CircuitBreakerTest, ForcedOpenRejectsCallsAndInvalidatesPermits) {
  const auto before = breaker_.acquire(now_ms_, kLeaseMs);
  breaker_.configure({.mode = CircuitBreaker::Mode::kForcedOpen}, now_ms_);
  EXPECT_EQ(breaker_.state(), State::kForcedOpen);
  now_ms_ += 3'600'000;
  EXPECT_FALSE(breaker_.acquire(now_ms_, kLeaseMs)) << "forced open must admit no probe";
  EXPECT_EQ(breaker_.snapshot(now_ms_).since_ms, now_ms_ - 3'600'000);
  breaker_.configure({}, now_ms_);
  breaker_.report(*before, Outcome::kFailure, now_ms_, random_);
  EXPECT_EQ(breaker_.snapshot(now_ms_).calls, 0u);
  call(Outcome::kSuccess);
  EXPECT_EQ(breaker_.snapshot(now_ms_).calls, 1u);
}

TEST_F(CircuitBreakerTest, ObservingModeCountsAndAdmitsAllCalls) {
  breaker_.configure({.mode = CircuitBreaker::Mode::kObserving}, now_ms_);
  for (int i = 0; i < 100; ++i) call(Outcome::kFailure);
  EXPECT_EQ(breaker_.state(), State::kObserving);
  EXPECT_EQ(breaker_.snapshot(now_ms_).failures, 100u);
}

// Runs one random history on a virtual clock, with callers that are slow, cancel or never report,
// and with occasional mode changes.
class RandomHistory {
 public:
  explicit RandomHistory(uint64_t seed) : random_(seed) {}

  void run() {
    for (int step = 0; step < 40 && !testing::Test::HasFailure(); ++step) {
      now_ms_ += below(30);
      if (below(60) == 0) force();
      if (below(3) != 0) start_call();
      if (below(3) != 0 && !running_.empty()) finish();
    }
    check_recovery();
  }

 private:
  struct Call {
    CircuitBreaker::Permit permit;
    int generation;  // Number of state transitions seen before it was admitted.
    base::SteadyMs lease_until_ms;
  };
  static constexpr base::DurationMs kLeaseMs = 50;

  int64_t below(uint64_t bound) { return static_cast<int64_t>(random_.below(bound)); }

  void force() {
    config_.mode = static_cast<CircuitBreaker::Mode>(below(3));
    breaker_.configure(config_, now_ms_);
    observe_state();
  }
  void start_call() {
    const auto permit = breaker_.acquire(now_ms_, kLeaseMs);
    observe_state();
    if (!permit) return;
    running_.push_back({*permit, generation_, now_ms_ + kLeaseMs});
    if (state_ != State::kHalfOpen) return;
    const auto probes = std::count_if(running_.begin(), running_.end(), [this](const Call& call) {
      return call.generation == generation_ && now_ms_ < call.lease_until_ms;
    });
    EXPECT_LE(probes, config_.probes);
  }
  void finish() {
    const auto call = running_.begin() + below(running_.size());
    const auto before = breaker_.snapshot(now_ms_);
    breaker_.report(call->permit, static_cast<Outcome>(below(5)), now_ms_, random_);
    if (call->generation != generation_) {
      EXPECT_EQ(breaker_.snapshot(now_ms_), before)
          << "an outcome from an earlier state was counted";
    }
    running_.erase(call);
    observe_state();
  }
  void observe_state() {
    if (breaker_.state() == state_) return;
    state_ = breaker_.state();
    ++generation_;
  }
  // Checks liveness: after one open period and one lease the breaker admits probes, and it closes
  // if they succeed.
  void check_recovery() {
    if (config_.mode != CircuitBreaker::Mode::kAutomatic) return;
    now_ms_ += config_.open_max_ms + kLeaseMs;
    for (int64_t call = 0; call < config_.probes; ++call) {
      const auto permit = breaker_.acquire(now_ms_, kLeaseMs);
      ASSERT_TRUE(permit) << "the breaker admits no probe";
      breaker_.report(*permit, Outcome::kSuccess, now_ms_, random_);
    }
    EXPECT_EQ(breaker_.state(), State::kClosed);
  }

  base::SeededRandom random_;
  CircuitBreaker::Config config_{.window_ms = 200,
                                 .calls_min = 3,
                                 .slow_ms = 60,
                                 .open_min_ms = 10,
                                 .open_max_ms = 80,
                                 .probes = 2};
  CircuitBreaker breaker_{config_};
  base::SteadyMs now_ms_ = 1'000;
  std::vector<Call> running_;
  State state_ = State::kClosed;
  int generation_ = 0;
};

// BOOKSTORE_HISTORIES=1000000 takes ten seconds.
TEST(CircuitBreakerHistories, RandomHistoriesKeepSafetyAndLiveness) {
  const char* const wanted = std::getenv("BOOKSTORE_HISTORIES");
  const uint64_t histories = wanted == nullptr ? 30'000 : std::strtoull(wanted, nullptr, 10);
  ASSERT_GT(histories, 0u);
  for (uint64_t seed = 1; seed <= histories; ++seed) {
    RandomHistory(seed).run();
    ASSERT_FALSE(HasFailure()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace bookstore::resilience
