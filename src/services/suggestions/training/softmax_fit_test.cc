#include "suggestions/training/softmax_fit.h"

#include <gtest/gtest.h>

#include <cmath>

#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

TEST(SoftmaxFit, RecoversLogOddsAndKeepsPriorOfConstantFeatures) {
  // The book by the customer's author is chosen twice as often, with 1.5 times the weight.
  std::vector<Choice> choices;
  for (size_t i = 0; i < 3'000; ++i) {
    Choice choice{
        .candidates = {{}, {}}, .bought = {i % 3 == 0 ? 0U : 1U}, .weight = i % 3 == 0 ? 1 : 1.5};
    choice.candidates[1][kSameAuthor] = 1;
    choices.push_back(choice);
  }
  const auto weights = fit_softmax(choices, default_weights());
  ASSERT_OK(weights);
  for (size_t i = 0; i < kFeatures; ++i)
    EXPECT_NEAR((*weights)[i], i == kSameAuthor ? std::log(3) : default_weights()[i], 0.01) << i;
}

TEST(SoftmaxFit, WithoutChoicesReturnsPrior) {
  EXPECT_EQ(fit_softmax({}, default_weights()).value_or(Weights{}), default_weights());
}

}  // namespace
}  // namespace bookstore::suggestions
