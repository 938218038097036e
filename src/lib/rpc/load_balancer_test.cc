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
                                     std::optional<size_t> but_not = {}) {
    std::map<size_t, int> chosen;
    for (int i = 0; i < 1'000; ++i) ++chosen[choose(candidates, but_not, random_)];
    return chosen;
  }
  using Only = std::map<size_t, int>;

  base::SeededRandom random_{1};
};

TEST_F(LoadBalancerTest, SpreadsCallsOverIdleInstances) {
  const auto chosen = choose_often({{}, {}, {}});
  ASSERT_EQ(chosen.size(), 3u);
  for (const auto& [candidate, times] : chosen) EXPECT_GT(times, 250) << candidate;
}

TEST_F(LoadBalancerTest, PrefersInstanceWithFewerCallsInFlight) {
  EXPECT_EQ(choose_often({{.under_way = 1}, {.under_way = 0}}), (Only{{1, 1'000}}));
  EXPECT_EQ(choose_often({{.under_way = 3}, {.under_way = 4}}), (Only{{0, 1'000}}));
}

TEST_F(LoadBalancerTest, SkipsIdleInstanceWithOpenBreaker) {
  EXPECT_EQ(choose_often({{.lets_pass = false}, {.under_way = 9}}), (Only{{1, 1'000}}));
}

TEST_F(LoadBalancerTest, ChoosesAvoidedInstanceOnlyAsLastResort) {
  EXPECT_EQ(choose_often({{}, {.under_way = 9}}, 0), (Only{{1, 1'000}}));
  EXPECT_EQ(choose_often({{}, {.lets_pass = false}}, 0), (Only{{0, 1'000}}));
}

TEST_F(LoadBalancerTest, ChoosesRandomlyWhenAllBreakersAreOpen) {
  EXPECT_EQ(choose_often({{.lets_pass = false}, {.lets_pass = false}}, 0).size(), 2u);
}

TEST_F(LoadBalancerTest, AlwaysChoosesOnlyInstance) {
  EXPECT_EQ(choose_often({{.lets_pass = false}}, 0), (Only{{0, 1'000}}));
}

}  // namespace
}  // namespace bookstore::rpc
