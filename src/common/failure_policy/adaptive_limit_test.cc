#include "failure_policy/adaptive_limit.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <deque>
#include <queue>
#include <vector>

#include "base/random.h"

namespace bookstore::failure_policy {
namespace {

// Simulates a server with four threads and a mean service time of 10 ms on a virtual clock. Calls
// arrive as a Poisson process and time out after 250 ms.
class SimulatedServer {
 public:
  static constexpr int kThreads = 4;
  static constexpr double kServiceMs = 10;
  static constexpr double kTimeoutMs = 250;

  struct Result {
    double good_per_second = 0;  // Calls completed before their timeout.
    double p99_ms = 0;           // Latency of those calls.
    double checkouts_good = 0;   // Fraction of checkouts completed in time.
  };

  explicit SimulatedServer(const AdaptiveLimit::Config& config) : limit_(config) {}

  // `load` is a multiple of the server's capacity. One call in ten is a checkout.
  Result run(double load, double seconds) {
    const double every_ms = kServiceMs / kThreads / load;
    std::vector<double> good;
    int64_t checkouts = 0, checkouts_good = 0;
    const double end_ms = now_ms_ + 1'000 * seconds;
    for (double next_ms = now_ms_; now_ms_ < end_ms;) {
      if (!busy_.empty() && busy_.top().ends_ms <= next_ms) {
        const Running ended = busy_.top();
        busy_.pop();
        now_ms_ = ended.ends_ms;
        limit_.release(ended.traffic_class,
                       truncate_ms(ended.started_ms) - truncate_ms(ended.arrived_ms),
                       truncate_ms(now_ms_) - truncate_ms(ended.started_ms), truncate_ms(now_ms_));
        if (now_ms_ - ended.arrived_ms <= kTimeoutMs) {
          good.push_back(now_ms_ - ended.arrived_ms);
          checkouts_good += ended.traffic_class == TrafficClass::kCheckout ? 1 : 0;
        }
      } else {
        now_ms_ = next_ms;
        next_ms += exponential(every_ms);
        const TrafficClass traffic_class =
            random_.below(10) == 0 ? TrafficClass::kCheckout : TrafficClass::kBrowse;
        checkouts += traffic_class == TrafficClass::kCheckout ? 1 : 0;
        if (limit_.try_acquire(traffic_class))
          queue_.push_back({.traffic_class = traffic_class, .arrived_ms = now_ms_});
      }
      begin_next();
    }
    std::sort(good.begin(), good.end());
    if (good.empty()) return {};
    return {static_cast<double>(good.size()) / seconds, good[good.size() * 99 / 100],
            static_cast<double>(checkouts_good) / static_cast<double>(checkouts)};
  }

 private:
  struct Running {
    TrafficClass traffic_class;
    double arrived_ms = 0, started_ms = 0, ends_ms = 0;
    bool operator<(const Running& other) const { return ends_ms > other.ends_ms; }
  };
  static int64_t truncate_ms(double ms) { return static_cast<int64_t>(ms); }
  double exponential(double mean) {
    return -mean * std::log((static_cast<double>(random_.below(1'000'000)) + 1) / 1'000'001);
  }
  void begin_next() {
    while (busy_.size() < kThreads && !queue_.empty()) {
      Running next = queue_.front();
      queue_.pop_front();
      next.started_ms = now_ms_;
      next.ends_ms = now_ms_ + exponential(kServiceMs);
      busy_.push(next);
    }
  }

  AdaptiveLimit limit_;
  base::SeededRandom random_{7};
  double now_ms_ = 1'000;
  std::deque<Running> queue_;
  std::priority_queue<Running> busy_;
};

const AdaptiveLimit::Config kConfig = AdaptiveLimit::for_pool(SimulatedServer::kThreads, 1'024);

TEST(AdaptiveLimitSimulation, KeepsGoodputAndLatencyAtFiveTimesCapacity) {
  const auto half_load = SimulatedServer(kConfig).run(0.5, 60);
  const auto full = SimulatedServer(kConfig).run(1.0, 60);
  SimulatedServer server(kConfig);
  server.run(5, 5);  // Lets the limit converge.
  const auto overloaded = server.run(5, 300);
  EXPECT_GE(overloaded.good_per_second, 0.9 * full.good_per_second);
  EXPECT_LE(overloaded.p99_ms, 2 * half_load.p99_ms);
  EXPECT_GE(overloaded.checkouts_good, 0.95) << "browse overload must not starve checkouts";
  EXPECT_GE(server.run(0.5, 60).checkouts_good, 0.999) << "the server must recover after overload";
}

// Control experiment: with a fixed limit, the pool's queue fills up.
TEST(AdaptiveLimitSimulation, CheckoutsTimeOutUnderOverloadWithFixedLimit) {
  AdaptiveLimit::Config fixed = kConfig;
  fixed.min = fixed.max;
  SimulatedServer server(fixed);
  server.run(5, 5);
  EXPECT_LE(server.run(5, 60).checkouts_good, 0.5);
}

TEST(AdaptiveLimit, ReleasesSlotWhenPoolRejectsTask) {
  const base::SystemClock clock;
  base::WorkerPool pool("test", 1, 0);
  AdaptiveLimit limit({.min = 1, .max = 2});
  pool.stop();
  for (int i = 0; i < 5; ++i)
    EXPECT_FALSE(submit_within(limit, pool, TrafficClass::kBrowse, clock, [] {}));
  EXPECT_TRUE(limit.try_acquire(TrafficClass::kBrowse));
}

// A call that the pool rejected must not count as a call with zero latency.
TEST(AdaptiveLimit, FallsWithLongQueueTimesDespiteAbandonedCalls) {
  AdaptiveLimit limit({.min = 4, .max = 100});
  for (base::SteadyMs now_ms = 0; now_ms < 5'000; now_ms += 5) {
    ASSERT_TRUE(limit.try_acquire(TrafficClass::kCheckout));
    limit.release(TrafficClass::kCheckout, 450, 50, now_ms);
    for (int rejected = 0; rejected < 20; ++rejected) {
      if (limit.try_acquire(TrafficClass::kCheckout)) limit.abandon(TrafficClass::kCheckout);
    }
  }
  EXPECT_LT(limit.limit(), 30);
  for (base::SteadyMs now_ms = 5'000; now_ms < 15'000; now_ms += 5) {
    ASSERT_TRUE(limit.try_acquire(TrafficClass::kCheckout));
    limit.release(TrafficClass::kCheckout, 0, 20, now_ms);
  }
  EXPECT_EQ(limit.limit(), 100);
}

}  // namespace
}  // namespace bookstore::failure_policy
