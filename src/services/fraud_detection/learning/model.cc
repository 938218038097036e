#include "fraud_detection/learning/model.h"

#include <algorithm>
#include <array>
#include <cmath>

namespace bookstore::fraud_detection {

double Term::value(const Features& features) const {
  // fmax() also replaces a NaN in a damaged stored vector.
  const double clamped = std::fmin(std::fmax(features[feature], minimum), maximum);
  return transform == Transform::kLog ? std::log1p(clamped) : clamped;
}

Score score(const Features& features, const Model& model) {
  std::array<double, kFeatureCount> by_feature{};
  double log_odds = model.calibration.intercept + model.calibration.slope * model.intercept;
  for (const Term& term : model.terms) {
    const double part =
        model.calibration.slope * term.weight * (term.value(features) - term.centre);
    by_feature[term.feature] += part;
    log_odds += part;
  }
  Score result{.value = 1 / (1 + std::exp(-log_odds))};
  result.verdict = verdict_of(result.value, model.review_from, model.reject_from);
  while (result.contributions.size() < kContributionsShown) {
    const auto largest = std::max_element(by_feature.begin(), by_feature.end());
    if (*largest <= 0) break;
    result.contributions.push_back(
        {feature_name(static_cast<size_t>(largest - by_feature.begin())), *largest});
    *largest = 0;
  }
  return result;
}

}  // namespace bookstore::fraud_detection
