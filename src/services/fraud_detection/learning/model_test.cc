#include "fraud_detection/learning/model.h"

#include <gtest/gtest.h>

#include <cmath>
#include <limits>

#include "base/status.h"
#include "fraud_detection/learning/model_file.h"
#include "tests/fakes/fraud_detection/test_orders.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::fraud_detection {
namespace {

Model small_model() {
  return {.version = "small",
          .review_from = 0.25,
          .reject_from = 0.75,
          .intercept = -4,
          .terms = {{index_of(Feature::kAmount), Term::Transform::kLog, 0, 500, 3, 0.5},
                    {index_of(Feature::kItems), Term::Transform::kLinear, 2, 10, 3, 0.125},
                    {index_of(Feature::kItems), Term::Transform::kLinear, 0, 10, 1, 0.125},
                    {index_of(Feature::kGift), Term::Transform::kLinear, 0, 1, 0, 1},
                    {index_of(Feature::kNight), Term::Transform::kLinear, 0, 1, 0, 0.0625}},
          .calibration = {.slope = 2, .intercept = 1},
          .trained_on = {.first_ms = 5, .last_ms = 9, .orders = 900, .frauds = 40}};
}

TEST(FraudModel, ScoreIsCalibratedProbabilityWithThreeLargestContributions) {
  Features features{};
  features.fill(1);
  features[index_of(Feature::kAmount)] = 9'000;
  features[index_of(Feature::kItems)] = 8;
  const Score result = score(features, small_model());
  const double margin = -4 + 0.5 * (std::log(501) - 3) + 1.5 + 1 + 0.0625;
  EXPECT_NEAR(result.value, 1 / (1 + std::exp(-2 * margin - 1)), 1e-12);
  EXPECT_EQ(result.verdict, Verdict::kReject);
  ASSERT_EQ(reasons_of(result), (std::vector<std::string>{"amount", "items", "gift"}));
  EXPECT_EQ(result.contributions[1].value, 3) << "the sum of both terms";
}

TEST(FraudModel, FeaturesThatLowerScoreAreNotContributions) {
  EXPECT_TRUE(score(Features{}, small_model()).contributions.empty());
}

TEST(FraudModel, DamagedVectorHasFiniteScore) {
  using Limits = std::numeric_limits<float>;
  for (const float value : {Limits::quiet_NaN(), Limits::infinity(), -1.0f}) {
    Features features{};
    features.fill(value);
    EXPECT_TRUE(std::isfinite(score(features, small_model()).value)) << value;
  }
}

TEST(ModelFile, WrittenModelParsesToEqualModel) {
  const auto model = parse_model(write_model(small_model()));
  ASSERT_OK(model);
  EXPECT_EQ(*model, small_model());
}

TEST(ModelFile, ErrorNamesFieldOrLine) {
  const std::array<std::string, 3> cases[] = {
      {"\"small\"", "\"\"", "/version: "},
      {"small", "rules-5", "/version: must not start with"},
      {"0.25", "0.8", "/review_from: must not be above"},
      {"-4", "\"-4\"", "/intercept: must be a number"},
      {"-4", "-4,", "line 5"},
      {"\"slope\": 2", "\"slope\": 0", "/calibration/slope: must be above 0"},
      {"\"last_ms\": 9", "\"last_ms\": 4", "/trained_on/last_ms: "},
      {"900", "-1", "/trained_on/orders: "},
      {"\"items\"", "\"item\"", "/terms/1/feature: unknown feature item"},
      {"\"log\"", "\"cube\"", "/terms/0/transform: "},
      {"\"minimum\": 0", "\"minimum\": -2", "/terms/0/minimum: "},
      {"\"minimum\": 2", "\"minimum\": 10", "/terms/1/maximum: must be above 10"},
      {"0.0625", "1e13", "/terms/4/weight: "},
      {"\"centre\"", "\"center\"", "/terms/0/centre: is missing"},
      {"\"terms\"", "\"bias\": 1, \"terms\"", "unknown field \"bias\""},
  };
  for (const auto& [from, to, error] : cases) {
    std::string text = write_model(small_model());
    text.replace(text.find(from), from.size(), to);
    const absl::Status status = parse_model(text).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << to;
    EXPECT_NE(base::str(status.message()).find(error), std::string::npos) << status;
  }
}

TEST(ModelFile, ByteOrderMarkIsIgnored) {
  EXPECT_OK(parse_model("\xEF\xBB\xBF" + write_model(small_model())));
}

}  // namespace
}  // namespace bookstore::fraud_detection
