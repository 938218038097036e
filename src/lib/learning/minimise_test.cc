#include "learning/minimise.h"

#include <gtest/gtest.h>

#include <cmath>

#include "tests/harness/assert_ok.h"

namespace bookstore::learning {
namespace {

double rosenbrock(std::span<const double> point, std::span<double> gradient) {
  const double x = point[0], valley = point[1] - x * x;
  gradient[0] += -2 * (1 - x) - 400 * x * valley;
  gradient[1] += 200 * valley;
  return (1 - x) * (1 - x) + 100 * valley * valley;
}

TEST(Minimise, FindsTheMinimumOfTheRosenbrockFunction) {
  const auto point = minimise(rosenbrock, {-1.2, 1});
  ASSERT_OK(point);
  EXPECT_NEAR((*point)[0], 1, 1e-5);
  EXPECT_NEAR((*point)[1], 1, 1e-5);
}

TEST(Minimise, ShortensAStepThatLeavesTheDomain) {
  const auto point = minimise(
      [](std::span<const double> x, std::span<double> gradient) {
        gradient[0] += 10 - 1 / x[0];
        return 10 * x[0] - std::log(x[0]);
      },
      {0.5});
  ASSERT_OK(point);
  EXPECT_NEAR((*point)[0], 0.1, 1e-5);
}

TEST(Minimise, ReturnsAnImprovedPointAtTheIterationLimit) {
  const auto point = minimise(rosenbrock, {-1.2, 1}, 2);
  ASSERT_OK(point);
  std::vector<double> gradient(2);
  EXPECT_LT(rosenbrock(*point, gradient), 24.2);
  EXPECT_GT(rosenbrock(*point, gradient), 1);
}

TEST(Minimise, FailsIfTheObjectiveIsNotFinite) {
  const auto point = minimise([](auto, auto) { return std::nan(""); }, {0});
  EXPECT_EQ(point.status().code(), absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace bookstore::learning
