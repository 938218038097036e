// Tests Admission against a simulated shop with one CPU, a remote bank and a disk that can stall.
#include "resilience/admission.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <set>

#include "base/random.h"

namespace bookstore::resilience {
namespace {

// Each order uses 2 ms of CPU, which allows 500 orders per second, and then waits for the bank.
class SimulatedShop {
 public:
  struct Latencies {
    std::multiset<base::DurationMs> served_ms, rejected_ms;
  };
  explicit SimulatedShop(base::DurationMs bank_ms, AdmissionConfig config = {})
      : bank_ms_(bank_ms), admission_(config) {}

  void set_bank_latency(base::DurationMs latency_ms) { bank_ms_ = latency_ms; }
  void stall(base::DurationMs for_ms) { free_ms_ = now_ms_ + for_ms; }

  Latencies run(int64_t per_second, base::DurationMs for_ms) {
    for (int64_t ms = 1, arrivals = 0; ms <= for_ms; ++ms, ++now_ms_) {
      while (!running_.empty() && running_.front().ends_ms <= now_ms_) end_one();
      for (; arrivals < per_second * ms / 1'000; ++arrivals) {
        if (admission_.try_shed(now_ms_)) {
          latencies_.rejected_ms.insert(0);
        } else {
          apply(admission_.arrive(now_ms_, now_ms_));
        }
      }
    }
    return std::exchange(latencies_, {});
  }

 private:
  struct Order {
    base::SteadyMs arrived_ms, started_ms, ends_ms;
  };
  void end_one() {
    const Order order = running_.front();
    running_.pop_front();
    latencies_.served_ms.insert(now_ms_ - order.arrived_ms);
    apply(admission_.leave(now_ms_ - order.started_ms, now_ms_));
  }
  void apply(const Admission<base::SteadyMs>::Decision& decision) {
    for (const base::SteadyMs arrived_ms : decision.rejected)
      latencies_.rejected_ms.insert(now_ms_ - arrived_ms);
    for (const base::SteadyMs arrived_ms : decision.run) {
      free_ms_ = std::max(free_ms_, now_ms_) + 2;
      running_.push_back({arrived_ms, now_ms_, free_ms_ + bank_ms_});
    }
  }

  base::DurationMs bank_ms_;
  Admission<base::SteadyMs> admission_;
  base::SteadyMs now_ms_ = 0, free_ms_ = 0;
  std::deque<Order> running_;
  Latencies latencies_;
};

base::DurationMs percentile(const std::multiset<base::DurationMs>& all, int64_t percent) {
  return *std::next(all.begin(), std::ssize(all) * percent / 100);
}

TEST(Admission, OverloadKeepsThroughputAndLatency) {
  SimulatedShop shop(/*bank_ms=*/50);
  const auto usual = shop.run(350, 10'000);
  const auto overload = shop.run(2'500, 60'000);
  EXPECT_GE(overload.served_ms.size(), 490u * 60);
  EXPECT_LE(*overload.served_ms.rbegin(), 2 * percentile(usual.served_ms, 99))
      << "also at the onset";
  EXPECT_LE(percentile(overload.served_ms, 50), 80) << "overload must lower the limit";
  EXPECT_EQ(percentile(overload.rejected_ms, 50), 0) << "most must be shed before parsing";
  EXPECT_LE(percentile(overload.rejected_ms, 95), 25);
  shop.run(350, 1'000);
  shop.stall(200);
  EXPECT_TRUE(shop.run(350, 10'000).rejected_ms.empty()) << "a stall must be tolerated again";
}

TEST(Admission, RepeatedMildOverloadDoesNotRaiseLatencyBaseline) {
  SimulatedShop shop(/*bank_ms=*/50);
  for (int wave = 0; wave < 100; ++wave) {
    shop.run(530, 1'000);
    shop.run(490, 2'000);
  }
  shop.run(2'500, 2'000);
  EXPECT_LE(percentile(shop.run(2'500, 10'000).served_ms, 99), 130);
}

TEST(Admission, RecurringOverloadRejectsQuickly) {
  SimulatedShop shop(/*bank_ms=*/50);
  for (int wave = 0; wave < 20; ++wave) {
    const auto latencies = shop.run(600, 1'500);
    shop.run(450, 500);
    if (wave < 2) continue;  // The first waves cannot be distinguished from stalls.
    ASSERT_FALSE(latencies.rejected_ms.empty());
    EXPECT_LE(*latencies.rejected_ms.rbegin(), 250) << wave;
    EXPECT_GE(latencies.served_ms.size(), 720u) << wave;
  }
  shop.run(300, 6'000);
  shop.stall(400);
  EXPECT_TRUE(shop.run(300, 5'000).rejected_ms.empty()) << "a stall must be tolerated again";
}

// Control experiment for the tests above.
TEST(Admission, OverloadRaisesLatencyWithFixedLimit) {
  SimulatedShop shop(/*bank_ms=*/50, {.limit = {.min = 256}});
  EXPECT_GE(percentile(shop.run(2'500, 10'000).served_ms, 50), 500);
}

TEST(Admission, DiskStallRejectsNoRequests) {
  SimulatedShop shop(/*bank_ms=*/30);
  shop.run(300, 5'000);
  shop.stall(400);
  EXPECT_TRUE(shop.run(300, 5'000).rejected_ms.empty());
}

TEST(Admission, SingleBurstIsServed) {
  SimulatedShop shop(/*bank_ms=*/30);
  shop.run(250'000, 1);
  EXPECT_EQ(shop.run(0, 1'000).served_ms.size(), 250u);
}

TEST(Admission, ConstantlySlowBankIsNotOverload) {
  SimulatedShop shop(/*bank_ms=*/250);
  shop.run(20, 10'000);
  shop.run(400, 5'000);
  EXPECT_TRUE(shop.run(400, 10'000).rejected_ms.empty()) << "100 concurrent orders must fit";
}

TEST(Admission, AdaptsWhenBankSlowsDownUnderLoad) {
  SimulatedShop shop(/*bank_ms=*/20);
  shop.run(400, 10'000);
  shop.set_bank_latency(250);
  shop.run(400, 20'000);
  EXPECT_TRUE(shop.run(400, 10'000).rejected_ms.empty());
}

TEST(Admission, ReturnsEachRequestOnceAndQueuesOnlyWhenFull) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    SCOPED_TRACE(seed);
    base::SeededRandom random(seed);
    Admission<int> admission({.limit = {.min = 2, .max = 12}, .max_queue_ms = 100});
    std::set<int> waiting;
    size_t running = 0;
    base::SteadyMs now_ms = 0;
    for (int step = 0; step < 1'000 || running > 0; ++step) {
      now_ms += static_cast<int64_t>(random.below(20));
      const bool arrives = step < 1'000 && (running == 0 || random.below(100) < 40 + seed % 30);
      if (arrives && admission.try_shed(now_ms)) continue;
      if (arrives) waiting.insert(step);
      if (!arrives) --running;
      const auto decision = arrives
                                ? admission.arrive(step, now_ms)
                                : admission.leave(static_cast<int64_t>(random.below(100)), now_ms);
      for (const int rejected : decision.rejected) ASSERT_EQ(waiting.erase(rejected), 1u);
      for (const int runs : decision.run) {
        ASSERT_EQ(waiting.erase(runs), 1u);
        ++running;
      }
      ASSERT_LE(running + waiting.size(), 12u);
      ASSERT_TRUE(waiting.empty() || std::cmp_greater_equal(running, admission.limit()))
          << "a request is queued although a slot is free";
    }
  }
}

TEST(Admission, SuspendedRequestFreesItsSlotButCountsTowardsTheCeiling) {
  Admission<int> admission({.limit = {.min = 2, .max = 12}});
  for (int request = 0; request < 6; ++request) admission.arrive(request, 0);
  EXPECT_EQ(admission.suspend(0).run.size(), 1u);
  admission.resume();
  EXPECT_EQ(admission.leave(10, 10).run.size(), 0u);
  admission.set_ceiling(2);
  EXPECT_EQ(admission.suspend(10).run.size(), 0u);
}

TEST(Admission, CeilingQueuesRequestsUntilItIsRemoved) {
  Admission<int> admission({});
  admission.set_ceiling(2);
  for (int request = 0; request < 5; ++request) admission.arrive(request, 0);
  EXPECT_EQ(admission.running(), 2);
  admission.set_ceiling(std::nullopt);
  EXPECT_EQ(admission.leave(10, 10).run.size(), 3u);
}

}  // namespace
}  // namespace bookstore::resilience
