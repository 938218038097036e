#include "rpc/load_balancer.h"

#include <gtest/gtest.h>

#include <map>
#include <vector>

namespace bookstore::rpc {
namespace {

class LoadBalancerTest : public ::testing::Test {
 protected:
  // Returns how often each candidate is chosen in 1,000 runs.
  std::map<size_t, int> choose_often(const std::vector<Candidate>& candidates,
                                     std::optional<size_t> avoid = {}) {
    std::map<size_t, int> chosen;
    for (int i = 0; i < 1'000; ++i) ++chosen[choose(candidates, avoid, random_)];
    return chosen;
  }
  using Counts = std::map<size_t, int>;

  base::SeededRandom random_{1};
};

TEST_F(LoadBalancerTest, SpreadsCallsOverIdleInstances) {
  const auto chosen = choose_often({{}, {}, {}});
  ASSERT_EQ(chosen.size(), 3u);
  for (const auto& [candidate, times] : chosen) EXPECT_GT(times, 250) << candidate;
}

TEST_F(LoadBalancerTest, PrefersInstanceWithFewerCallsInFlight) {
  EXPECT_EQ(choose_often({{.in_flight = 1}, {.in_flight = 0}}), (Counts{{1, 1'000}}));
  EXPECT_EQ(choose_often({{.in_flight = 3}, {.in_flight = 4}}), (Counts{{0, 1'000}}));
}

TEST_F(LoadBalancerTest, SkipsIdleInstanceWithOpenBreaker) {
  EXPECT_EQ(choose_often({{.would_admit = false}, {.in_flight = 9}}), (Counts{{1, 1'000}}));
}

TEST_F(LoadBalancerTest, ChoosesAvoidedInstanceOnlyAsLastResort) {
  EXPECT_EQ(choose_often({{}, {.in_flight = 9}}, 0), (Counts{{1, 1'000}}));
  EXPECT_EQ(choose_often({{}, {.would_admit = false}}, 0), (Counts{{0, 1'000}}));
}

TEST_F(LoadBalancerTest, ChoosesRandomlyWhenAllBreakersAreOpen) {
  EXPECT_EQ(choose_often({{.would_admit = false}, {.would_admit = false}}, 0).size(), 2u);
}

TEST_F(LoadBalancerTest, AlwaysChoosesOnlyInstance) {
  EXPECT_EQ(choose_often({{.would_admit = false}}, 0), (Counts{{0, 1'000}}));
}

TEST_F(LoadBalancerTest, PrefersBetterAvailabilityOverFewerCallsAndOverAvoidance) {
  const Candidate disconnected{.availability = Availability::kDisconnected};
  const Candidate ejected{.in_flight = 5, .availability = Availability::kEjected};
  EXPECT_EQ(choose_often({disconnected, ejected, {.in_flight = 9}}), (Counts{{2, 1'000}}));
  EXPECT_EQ(choose_often({disconnected, ejected}, 1), (Counts{{1, 1'000}}));
  EXPECT_EQ(choose_often({disconnected, disconnected}, 1), (Counts{{0, 1'000}}));
  EXPECT_EQ(choose_often({disconnected, {.would_admit = false}}), (Counts{{0, 1'000}}));
}

TEST(Ejection, LastsUntilHealthCheckSucceeds) {
  Ejection ejection;
  EXPECT_FALSE(ejection.start_check(0));
  ejection.call_failed(0);
  ejection.call_failed(400);
  EXPECT_FALSE(ejection.start_check(499));
  EXPECT_TRUE(ejection.start_check(500));
  EXPECT_FALSE(ejection.start_check(1'499));
  EXPECT_TRUE(ejection.start_check(1'500));
  EXPECT_TRUE(ejection.ejected());
  ejection.check_succeeded();
  EXPECT_FALSE(ejection.ejected());
}

TEST(Ejection, DelayDoublesUntilCallSucceeds) {
  Ejection ejection;
  for (const base::DurationMs delay_ms : {500, 1'000, 2'000, 4'000, 8'000, 8'000}) {
    ejection.check_succeeded();
    ejection.call_failed(0);
    EXPECT_FALSE(ejection.start_check(delay_ms - 1));
    EXPECT_TRUE(ejection.start_check(delay_ms));
  }
  ejection.call_succeeded();
  EXPECT_FALSE(ejection.ejected());
  ejection.call_failed(0);
  EXPECT_TRUE(ejection.start_check(500));
}

}  // namespace
}  // namespace bookstore::rpc
