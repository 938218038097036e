#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "fraud_detection/evaluation/metrics.h"
#include "fraud_detection/evaluation/periods.h"
#include "fraud_detection/learning/example.h"
#include "fraud_detection/learning/model.h"
#include "fraud_detection/learning/training.h"

// Repeats the service's decision, assess(), on past orders and compares it with their outcomes. An
// order with an unknown outcome is neither a fraud nor good, but its verdict counts. The functions
// are pure.
namespace bookstore::fraud_detection {

// The rules and the optional model that determine verdicts.
struct Policy {
  RuleSet rules;
  std::optional<Model> model = {};

  const std::string& version() const { return model ? model->version : rules.version; }
  double review_from() const { return model ? model->review_from : rules.review_from; }
};

struct OrderCounts {
  size_t orders = 0, frauds = 0, good = 0;

  void add(const Example& order);
};
OrderCounts count_orders(const Orders& orders);

// Returns the number of calendar days (UTC) from the first order to the last one, or 0.
int64_t count_days(const Orders& orders);

// The effects of a policy's verdicts.
struct Decisions {
  OrderCounts reviewed, rejected;
  size_t forced = 0;  // Orders with Score::forced_by.
  // The costs (TrainingOptions) of all reviews, of the approved frauds and of the rejected good
  // orders. A review is assumed to be correct.
  double cost_euros = 0;

  size_t frauds_caught() const { return reviewed.frauds + rejected.frauds; }
  size_t good_held() const { return reviewed.good + rejected.good; }
};

struct Evaluation {
  std::optional<RankingQuality> quality;  // Nullopt without a fraud or without a good order.
  std::vector<ThresholdCounts> curve;
  Decisions decisions;
  std::vector<Verdict> verdicts;  // One per order.
};
Evaluation evaluate(const Orders& orders, const Policy& policy, const TrainingOptions& costs = {});

using ScoreFunction = std::function<double(const Example&)>;
// Evaluates a score that has no thresholds, such as a baseline.
std::optional<RankingQuality> ranking_quality(const Orders& orders, const ScoreFunction& score_of);

// Returns the orders that each rule matches, in the order of `rules.rules`. A lower tier also
// counts the orders that match a higher one.
std::vector<OrderCounts> count_rule_hits(const Orders& orders, const RuleSet& rules);

// With fewer frauds, one order can decide the comparison.
inline constexpr size_t kPromotionFraudsMin = 10;

struct PromotionCheck {
  bool passed = false;
  std::string explanation;  // One line for the operator, with the figures.
};

// Compares `candidate` with the current scorer, which is `active` or, if that is null, `rules`.
// Uses only the orders after the training periods of both models. The candidate passes if these
// include kPromotionFraudsMin frauds, its average precision is higher, and the cost of its verdicts
// (Decisions::cost_euros, at the default costs) is not higher. Pure.
PromotionCheck check_promotion(std::span<const Example> orders, const Model& candidate,
                               const RuleSet& rules, const Model* active);

}  // namespace bookstore::fraud_detection
