#include "fraud_detection/learning/training.h"

#include <gtest/gtest.h>

#include <limits>
#include <set>
#include <vector>

#include "base/random.h"
#include "fraud_detection/learning/model_file.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::fraud_detection {
namespace {

// Returns 100 orders a day of 80 euros. One in ten is express. The fraud rate is 40 % for those and
// 1 % for the others. The number of items is noise.
std::vector<Example> orders_with_express_fraud(int count) {
  base::SeededRandom random(1);
  std::vector<Example> examples;
  for (int index = 0; index < count; ++index) {
    Example& example = examples.emplace_back(Example{.at_ms = index * kDayMs / 100});
    const bool express = random.below(10) == 0;
    example.fraud = random.below(100) < (express ? 40u : 1u);
    example.features[index_of(Feature::kExpress)] = express;
    example.features[index_of(Feature::kAmount)] = 80;
    example.features[index_of(Feature::kItems)] = static_cast<float>(random.below(50));
  }
  return examples;
}

// Returns genuine orders followed by frauds, which are all express.
std::vector<Example> separable_orders(size_t genuine, size_t frauds) {
  std::vector<Example> examples(genuine + frauds);
  for (size_t index = genuine; index < examples.size(); ++index) {
    examples[index].fraud = true;
    examples[index].features[index_of(Feature::kExpress)] = 1;
  }
  return examples;
}

Score score_express(const Model& model, bool express) {
  Features features{};
  features[index_of(Feature::kExpress)] = express;
  features[index_of(Feature::kItems)] = 25;
  return score(features, model);
}

TEST(Training, ModelPredictsTrueFraudRatesAndCanBeStored) {
  const auto trained = train(orders_with_express_fraud(8'000), {});
  ASSERT_OK(trained);
  const auto model = parse_model(write_model(*trained));
  ASSERT_OK(model);
  EXPECT_NEAR(score_express(*model, true).value, 0.4, 0.08);
  EXPECT_NEAR(score_express(*model, false).value, 0.01, 0.006);
  EXPECT_EQ(score_express(*model, true).contributions.at(0).reason, "express");
  EXPECT_EQ(model->trained_on.orders, 8'000);
  EXPECT_EQ(model->trained_on.last_ms, 7'999 * kDayMs / 100);
}

TEST(Training, KeepsTheYearlyCountOfTheCardAmongEqualFraudCounts) {
  std::vector<Example> examples = orders_with_express_fraud(2'000);
  for (size_t index = 0; index < examples.size(); index += 7) {
    for (const char* name : {"card_frauds_30d", "card_frauds_365d", "email_frauds_365d"})
      examples[index].features[feature_index(name).value()] = 1;
  }
  const Model model = train(examples, {}).value();
  std::set<std::string> used;
  for (const Term& term : model.terms) used.insert(feature_name(term.feature));
  EXPECT_EQ(used, (std::set<std::string>{"card_frauds_365d", "express", "items"}));
}

TEST(Training, ThresholdsFollowCostsAndCapacity) {
  const std::vector<Example> examples = orders_with_express_fraud(2'000);
  const Model by_cost = train(examples, {.review_cost_euros = 6}).value();
  EXPECT_DOUBLE_EQ(by_cost.review_from, 6.0 / (80 + 20));
  EXPECT_DOUBLE_EQ(by_cost.reject_from, 1 - 6.0 / 60);
  const Model limited = train(examples, {.reviews_per_day_max = 4}).value();
  const auto reviews = std::ranges::count_if(examples, [&](const Example& example) {
    return score(example.features, limited).verdict == Verdict::kReview;
  });
  EXPECT_LE(reviews, 4 * 20);
  EXPECT_GE(reviews, 3 * 20);
}

TEST(Training, RefusesFewerThanThirtyOfEitherClass) {
  EXPECT_TRUE(absl::IsFailedPrecondition(train({}, {}).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(train(separable_orders(500, 29), {}).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(train(separable_orders(29, 500), {}).status()));
  const auto model = train(separable_orders(30, 30), {});
  ASSERT_OK(model);
  EXPECT_NEAR(score_express(*model, true).value, 0.9, 0.05) << "seven frauds are not certainty";
}

TEST(Training, RefusesIfPatternDoesNotHoldOnLatestOrders) {
  std::vector<Example> examples = separable_orders(400, 40);
  for (size_t index = 300; index < 400; ++index) examples[index].features = examples[400].features;
  for (size_t index = 430; index < 440; ++index) examples[index].features = {};
  EXPECT_TRUE(absl::IsFailedPrecondition(train(examples, {}).status()));
  for (Example& example : examples) example.features = {};
  EXPECT_TRUE(absl::IsFailedPrecondition(train(examples, {}).status()));
}

TEST(Training, IgnoresListsDuplicateFeaturesAndDamagedValues) {
  std::vector<Example> examples = separable_orders(100, 40);
  for (Example& example : examples) {
    example.features[index_of(Subject::kCard, EvidenceFeature::kBlocked)] = example.fraud ? 2 : 0;
    example.features[feature_index("email_attempts_1h").value()] = example.fraud;
    example.features[index_of(Feature::kAmount)] = std::numeric_limits<float>::quiet_NaN();
  }
  const Model model = train(examples, {}).value();
  ASSERT_EQ(model.terms.size(), 1u);
  EXPECT_EQ(feature_name(model.terms[0].feature), "express");
  EXPECT_OK(parse_model(write_model(model)));
}

TEST(Training, RejectsInvalidOptions) {
  for (const TrainingOptions& options :
       {TrainingOptions{.version = "A b"}, {.review_cost_euros = 0}, {.reviews_per_day_max = -1}}) {
    EXPECT_TRUE(absl::IsInvalidArgument(train(separable_orders(30, 30), options).status()));
  }
}

}  // namespace
}  // namespace bookstore::fraud_detection
