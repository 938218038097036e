// Tests of the synthetic history and the evaluation protocol, for errors that would invalidate the
// results, such as data leakage.
#include "bench/recommend/recommendation_study.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>

namespace bookstore::recommend {
namespace {

HistoryConfig small(uint64_t seed) {
  return {.titles = 200, .buyers = 600, .circles = 10, .circle_titles = 8, .seed = seed};
}

// A cheap stand-in for the embedding model: normalised counts of hashed character 4-grams.
std::vector<std::vector<float>> ngram_vectors(const std::vector<std::string>& texts) {
  std::vector<std::vector<float>> vectors;
  for (const std::string& text : texts) {
    std::vector<float> vector(64);
    float length = 0;
    for (size_t i = 0; i + 4 < text.size(); ++i) {
      vector[std::hash<std::string>()(text.substr(i, 4)) % vector.size()] += 1;
    }
    for (const float value : vector) length += value * value;
    for (float& value : vector) value /= std::sqrt(length);
    vectors.push_back(std::move(vector));
  }
  return vectors;
}

TEST(PurchaseHistory, DependsOnlyOnSeed) {
  const PurchaseHistory one = simulate(small(1)), again = simulate(small(1)),
                        two = simulate(small(2));
  ASSERT_EQ(one.orders.size(), again.orders.size());
  for (size_t i = 0; i < one.orders.size(); ++i) {
    EXPECT_EQ(one.orders[i].titles, again.orders[i].titles);
  }
  EXPECT_NE(one.titles[0].book.title + one.titles[1].book.title,
            two.titles[0].book.title + two.titles[1].book.title);
}

TEST(PurchaseHistory, HasNoUnreleasedOrRepeatedPurchases) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const PurchaseHistory history = simulate(small(seed));
    std::map<uint32_t, std::set<Item>> owned_by_buyer;
    double week = 0;
    for (const SimulatedOrder& order : history.orders) {
      EXPECT_GE(order.week, week);
      week = order.week;
      EXPECT_FALSE(order.titles.empty());
      for (const Item item : order.titles) {
        EXPECT_LE(history.titles[item].released_week, order.week);
        EXPECT_TRUE(owned_by_buyer[order.buyer].insert(item).second);
      }
    }
  }
}

TEST(Study, QueriesCoverOnlyReturningBuyersInPeriod) {
  const PurchaseHistory history = simulate(small(1));
  const auto queries = queries_of(history, 50, 70, 10'000);
  ASSERT_FALSE(queries.empty());
  for (const Query& query : queries) {
    EXPECT_TRUE(query.week >= 50 && query.week < 70);
    EXPECT_FALSE(query.owned.empty());
    for (const Item item : query.owned) EXPECT_FALSE(query.relevant.contains(item));
  }
  EXPECT_EQ(queries_of(history, 50, 70, 10).size(), 10u);
}

// Removing all orders after the split must not change any recommendation.
TEST(Study, TrainingIgnoresOrdersAfterSplit) {
  const PurchaseHistory full = simulate(small(3));
  PurchaseHistory past = full;
  std::erase_if(past.orders, [](const SimulatedOrder& order) { return order.week >= 60; });
  std::vector<std::string> texts;
  for (const Title& title : full.titles) texts.push_back(title.book.title);
  const SimilarityMatrix similarity(ngram_vectors(texts));
  const Training all(full, 60), before(past, 60);
  const suggestions::CoPurchaseConfig pairs{.buyers_min = 1};
  const auto lists = [&](const Training& training) {
    std::vector<std::unique_ptr<Recommender>> recommenders;
    recommenders.push_back(popularity(training, 8));
    recommenders.push_back(item_to_item(training, pairs));
    recommenders.push_back(by_vectors(training, similarity, 0.5));
    recommenders.push_back(production_recommender(training, similarity, pairs, {}));
    std::vector<std::vector<Item>> shown;
    for (const Query& query : queries_of(full, 60, 80, 40)) {
      for (const auto& recommender : recommenders)
        shown.push_back(recommender->recommend(query, 20));
    }
    return shown;
  };
  EXPECT_EQ(lists(all), lists(before));
}

TEST(Study, RecommendersExcludeOwnedAndUnreleasedTitles) {
  const PurchaseHistory history = simulate(small(4));
  std::vector<std::string> texts;
  for (const Title& title : history.titles) texts.push_back(title.book.title);
  const SimilarityMatrix similarity(ngram_vectors(texts));
  const Training training(history, 60);
  std::vector<std::unique_ptr<Recommender>> recommenders;
  recommenders.push_back(popularity(training, 8));
  recommenders.push_back(item_to_item(training, {.buyers_min = 1}));
  recommenders.push_back(by_vectors(training, similarity, 0.5));
  recommenders.push_back(production_recommender(training, similarity, {.buyers_min = 2}, {}));
  for (const Query& query : queries_of(history, 60, 80, 40)) {
    for (const auto& recommender : recommenders) {
      const auto shown = recommender->recommend(query, 20);
      EXPECT_LE(shown.size(), 20u);
      EXPECT_EQ(std::set<Item>(shown.begin(), shown.end()).size(), shown.size());
      for (const Item item : shown) {
        EXPECT_LE(history.titles[item].released_week, query.week);
        EXPECT_EQ(std::count(query.owned.begin(), query.owned.end(), item), 0);
      }
    }
  }
}

TEST(Study, IsDeterministicForSameSeed) {
  StudyConfig config{.history = small(5), .queries_max = 200, .resamples = 100};
  const auto ignore_progress = [](const std::string&) {};
  const StudyResult one = study(config, ngram_vectors, ignore_progress),
                    again = study(config, ngram_vectors, ignore_progress);
  ASSERT_EQ(one.methods.size(), 5u);
  for (size_t i = 0; i < one.methods.size(); ++i) {
    EXPECT_EQ(one.methods[i].ndcgs, again.methods[i].ndcgs) << one.methods[i].name;
    EXPECT_EQ(one.methods[i].parameters, again.methods[i].parameters);
    EXPECT_GT(one.methods[i].coverage, 0);
  }
  EXPECT_GT(one.cold_share, 0) << "the test set has no cold-start title";
}

}  // namespace
}  // namespace bookstore::recommend
