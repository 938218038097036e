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
  struct Heard {
    std::multiset<base::DurationMs> served_ms, refused_ms;
  };
  explicit SimulatedShop(base::DurationMs bank_ms, AdmissionConfig config = {})
      : bank_ms_(bank_ms), admission_(config) {}

  void bank_takes(base::DurationMs longer_ms) { bank_ms_ = longer_ms; }
  void stall(base::DurationMs for_ms) { free_ms_ = now_ms_ + for_ms; }

  Heard run(int64_t per_second, base::DurationMs for_ms) {
    for (int64_t ms = 1, come = 0; ms <= for_ms; ++ms, ++now_ms_) {
      while (!running_.empty() && running_.front().ends_ms <= now_ms_) end_one();
      for (; come < per_second * ms / 1'000; ++come) {
        if (admission_.sheds(now_ms_)) {
          heard_.refused_ms.insert(0);
        } else {
          take(admission_.arrive(now_ms_, now_ms_));
        }
      }
    }
    return std::exchange(heard_, {});
  }

 private:
  struct Order {
    base::SteadyMs came_ms, began_ms, ends_ms;
  };
  void end_one() {
    const Order order = running_.front();
    running_.pop_front();
    heard_.served_ms.insert(now_ms_ - order.came_ms);
    take(admission_.leave(now_ms_ - order.began_ms, now_ms_));
  }
  void take(const Admission<base::SteadyMs>::Turn& turn) {
    for (const base::SteadyMs came_ms : turn.refused) heard_.refused_ms.insert(now_ms_ - came_ms);
    for (const base::SteadyMs came_ms : turn.run) {
      free_ms_ = std::max(free_ms_, now_ms_) + 2;
      running_.push_back({came_ms, now_ms_, free_ms_ + bank_ms_});
    }
  }

  base::DurationMs bank_ms_;
  Admission<base::SteadyMs> admission_;
  base::SteadyMs now_ms_ = 0, free_ms_ = 0;
  std::deque<Order> running_;
  Heard heard_;
};

base::DurationMs percentile(const std::multiset<base::DurationMs>& all, int64_t percent) {
  return *std::next(all.begin(), std::ssize(all) * percent / 100);
}

TEST(Admission, OverloadKeepsThroughputAndLatency) {
  SimulatedShop shop(/*bank_ms=*/50);
  const auto usual = shop.run(350, 10'000);
  const auto flood = shop.run(2'500, 60'000);
  EXPECT_GE(flood.served_ms.size(), 490u * 60);
  EXPECT_LE(*flood.served_ms.rbegin(), 2 * percentile(usual.served_ms, 99)) << "also at the onset";
  EXPECT_LE(percentile(flood.served_ms, 50), 80) << "overload must lower the limit";
  EXPECT_EQ(percentile(flood.refused_ms, 50), 0) << "most must be shed before parsing";
  EXPECT_LE(percentile(flood.refused_ms, 95), 25);
  shop.run(350, 1'000);
  shop.stall(200);
  EXPECT_TRUE(shop.run(350, 10'000).refused_ms.empty()) << "a stall must be tolerated again";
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
    const auto heard = shop.run(600, 1'500);
    shop.run(450, 500);
    if (wave < 2) continue;  // The first waves cannot be distinguished from stalls.
    ASSERT_FALSE(heard.refused_ms.empty());
    EXPECT_LE(*heard.refused_ms.rbegin(), 250) << wave;
    EXPECT_GE(heard.served_ms.size(), 720u) << wave;
  }
  shop.run(300, 6'000);
  shop.stall(400);
  EXPECT_TRUE(shop.run(300, 5'000).refused_ms.empty()) << "a stall must be tolerated again";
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
  EXPECT_TRUE(shop.run(300, 5'000).refused_ms.empty());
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
  EXPECT_TRUE(shop.run(400, 10'000).refused_ms.empty()) << "100 concurrent orders must fit";
}

TEST(Admission, AdaptsWhenBankSlowsDownUnderLoad) {
  SimulatedShop shop(/*bank_ms=*/20);
  shop.run(400, 10'000);
  shop.bank_takes(250);
  shop.run(400, 20'000);
  EXPECT_TRUE(shop.run(400, 10'000).refused_ms.empty());
}

TEST(Admission, ReturnsEachRequestOnceAndQueuesOnlyWhenFull) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    SCOPED_TRACE(seed);
    base::SeededRandom random(seed);
    Admission<int> admission({.limit = {.min = 2, .max = 12}, .patience_ms = 100});
    std::set<int> waiting;
    size_t running = 0;
    base::SteadyMs now_ms = 0;
    for (int step = 0; step < 1'000 || running > 0; ++step) {
      now_ms += static_cast<int64_t>(random.below(20));
      const bool comes = step < 1'000 && (running == 0 || random.below(100) < 40 + seed % 30);
      if (comes && admission.sheds(now_ms)) continue;
      if (comes) waiting.insert(step);
      if (!comes) --running;
      const auto turn = comes ? admission.arrive(step, now_ms)
                              : admission.leave(static_cast<int64_t>(random.below(100)), now_ms);
      for (const int refused : turn.refused) ASSERT_EQ(waiting.erase(refused), 1u);
      for (const int runs : turn.run) {
        ASSERT_EQ(waiting.erase(runs), 1u);
        ++running;
      }
      ASSERT_LE(running + waiting.size(), 12u);
      ASSERT_TRUE(waiting.empty() || std::cmp_greater_equal(running, admission.limit()))
          << "a request is queued although a slot is free";
    }
  }
}

}  // namespace
}  // namespace bookstore::resilience
