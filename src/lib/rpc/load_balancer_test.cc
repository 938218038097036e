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

}  // namespace
}  // namespace bookstore::rpc
