#include "fraud_detection/evaluation/metrics.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/random.h"

namespace bookstore::fraud_detection {
namespace {

// Has many ties, and both outcomes.
std::vector<Prediction> random_predictions(uint64_t seed) {
  base::SeededRandom random(seed);
  std::vector<Prediction> predictions;
  predictions.reserve(40);
  for (uint64_t i = 0; i < 40; ++i) {
    predictions.push_back({.score = static_cast<double>(random.below(6)),
                           .fraud = i == 0 || (i > 1 && random.below(4) == 0),
                           .card = random.below(15),
                           .day = static_cast<int64_t>(random.below(3))});
  }
  return predictions;
}

TEST(RankingQuality, WithTiedScoresEqualsThePairwiseDefinitions) {
  for (uint64_t seed = 0; seed < 50; ++seed) {
    const std::vector<Prediction> predictions = random_predictions(seed);
    double wins = 0, pairs = 0, precisions = 0, frauds = 0;
    for (const Prediction& fraud : predictions) {
      if (!fraud.fraud) continue;
      double held = 0, caught = 0;
      for (const Prediction& other : predictions) {
        held += other.score >= fraud.score;
        caught += other.score >= fraud.score && other.fraud;
        if (other.fraud) continue;
        wins += fraud.score == other.score ? 0.5 : fraud.score > other.score;
        ++pairs;
      }
      precisions += caught / held;
      ++frauds;
    }
    const RankingQuality quality = ranking_quality(predictions).value();
    EXPECT_NEAR(quality.auc, wins / pairs, 1e-12);
    EXPECT_NEAR(quality.average_precision, precisions / frauds, 1e-12);
  }
}

TEST(RankingQuality, WithOneOutcomeOnlyIsUndefined) {
  EXPECT_FALSE(ranking_quality(std::vector<Prediction>{}));
  EXPECT_FALSE(ranking_quality(std::vector<Prediction>{{.score = 1, .fraud = true}}));
  EXPECT_FALSE(ranking_quality(std::vector<Prediction>{{.score = 1, .fraud = false}}));
}

TEST(CardPrecision, CountsACardOnceAndIgnoresItAfterDetection) {
  const std::vector<Prediction> predictions = {
      {0.9, false, 1, 0}, {0.1, true, 1, 0}, {0.8, true, 2, 0},  {0.7, false, 3, 0},
      {0.9, true, 1, 1},  {0.8, true, 2, 1}, {0.7, false, 3, 1}, {0.6, true, 4, 1}};
  // The first day selects the cards 1 and 2, and the second day the cards 3 and 4.
  EXPECT_DOUBLE_EQ(ranking_quality(predictions, 2)->card_precision, (1 + 0.5) / 2);
}

TEST(CardPrecision, WithTiedScoresDoesNotDependOnTheInputOrder) {
  for (uint64_t seed = 0; seed < 50; ++seed) {
    std::vector<Prediction> predictions = random_predictions(seed);
    const double precision = ranking_quality(predictions, 3)->card_precision;
    std::ranges::reverse(predictions);
    EXPECT_EQ(ranking_quality(predictions, 3)->card_precision, precision);
  }
}

TEST(ThresholdCurve, CountsTheOrdersAtOrAboveAnyThreshold) {
  const std::vector<Prediction> predictions = random_predictions(1);
  const std::vector<ThresholdCounts> curve = threshold_curve(predictions);
  for (int halves = -1; halves <= 12; ++halves) {
    const double threshold = halves / 2.0;
    size_t frauds = 0, good = 0;
    for (const Prediction& order : predictions) {
      if (order.score >= threshold) ++(order.fraud ? frauds : good);
    }
    EXPECT_EQ(counts_at(curve, threshold).frauds, frauds);
    EXPECT_EQ(counts_at(curve, threshold).good, good);
  }
}

}  // namespace
}  // namespace bookstore::fraud_detection
