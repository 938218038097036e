#include "learning/list_metrics.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cmath>

namespace bookstore::learning {
namespace {

TEST(ListMetrics, MatchHandComputedValues) {
  const std::vector<Item> ranked = {7, 3, 9, 1};
  EXPECT_DOUBLE_EQ(recall_at(ranked, {3, 1, 5}, 4), 2.0 / 3);
  EXPECT_DOUBLE_EQ(recall_at(ranked, {3, 1, 5}, 3), 1.0 / 3);
  const double gain = 1 / std::log2(3) + 1 / std::log2(5);
  const double ideal = 1 + 1 / std::log2(3) + 1 / std::log2(4);
  EXPECT_DOUBLE_EQ(ndcg_at(ranked, {3, 1, 5}, 4), gain / ideal);
}

TEST(ListMetrics, NdcgSupportsGradedGains) {
  // By definition, (1 + 7 / log2(3)) / (7 + 1 / log2(3)).
  const double third = std::log2(3.0);
  EXPECT_NEAR(ndcg_of_gains(std::vector<double>{1, 7}, {1, 7}, 10),
              (1 + 7 / third) / (7 + 1 / third), 1e-12);
  EXPECT_DOUBLE_EQ(ndcg_of_gains(std::vector<double>{0, 7}, {7}, 1), 0)
      << "ranks after k must not count";
  EXPECT_DOUBLE_EQ(ndcg_of_gains(std::vector<double>{0}, {}, 10), 0);
}

RC_GTEST_PROP(ListMetrics, AreOneForIdealRankingAndZeroWithoutRelevantItems, ()) {
  const auto relevant_count = *rc::gen::inRange<Item>(1, 15);
  std::set<Item> relevant;
  std::vector<Item> best, worst;
  for (Item i = 0; i < relevant_count; ++i) {
    relevant.insert(i);
    best.push_back(i);
    worst.push_back(100 + i);
  }
  const auto k = *rc::gen::inRange<size_t>(1, 20);
  RC_ASSERT(std::abs(ndcg_at(best, relevant, k) - 1) < 1e-12);
  RC_ASSERT(ndcg_at(worst, relevant, k) == 0);
  RC_ASSERT(recall_at(worst, relevant, k) == 0);
}

TEST(ListMetrics, BootstrapIntervalContainsMeanAndIsDeterministic) {
  std::vector<double> values;
  values.reserve(400);
  for (int i = 0; i < 400; ++i) values.push_back(i % 7);
  const Interval interval = bootstrap_mean(values, 500, 1);
  EXPECT_LT(interval.low, interval.mean);
  EXPECT_GT(interval.high, interval.mean);
  EXPECT_NEAR(interval.high - interval.low, 2 * 1.96 * 2 / std::sqrt(400), 0.1);
  EXPECT_EQ(bootstrap_mean(values, 500, 1).low, interval.low);
}

TEST(ListMetrics, BootstrapIntervalNarrowsWithMoreValues) {
  std::vector<double> few, many;
  for (int i = 0; i < 1'000; ++i) (i < 20 ? few : many).push_back(i % 2);
  const Interval wide = bootstrap_mean(few, 2'000, 1), narrow = bootstrap_mean(many, 2'000, 1);
  EXPECT_LT(narrow.high - narrow.low, wide.high - wide.low);
}

}  // namespace
}  // namespace bookstore::learning
