#include "fraud_detection/evaluation/backtest.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "fraud_detection/assessment.h"

namespace bookstore::fraud_detection {
namespace {

void add_prediction(std::vector<Prediction>& predictions, const Example& order, double value) {
  if (!order.outcome_known) return;
  // Orders without a card key do not share a card.
  const uint64_t card = order.card == kNoSubject ? ~uint64_t{predictions.size()} : order.card;
  predictions.push_back(
      {.score = value, .fraud = order.fraud, .card = card, .day = order.at_ms / kDayMs});
}

double verdict_cost_euros(const Example& order, Verdict verdict, const TrainingOptions& costs) {
  if (verdict == Verdict::kReview) return costs.review_cost_euros;
  if (!order.outcome_known) return 0;
  if (verdict == Verdict::kReject) return order.fraud ? 0 : costs.false_rejection_cost_euros;
  return order.fraud ? order.features[index_of(Feature::kAmount)] + costs.chargeback_fee_euros : 0;
}

}  // namespace

void OrderCounts::add(const Example& order) {
  ++orders;
  if (order.outcome_known) ++(order.fraud ? frauds : good);
}

OrderCounts count_orders(const Orders& orders) {
  OrderCounts counts;
  for (const Example* const order : orders) counts.add(*order);
  return counts;
}

int64_t count_days(const Orders& orders) {
  return orders.empty() ? 0 : orders.back()->at_ms / kDayMs - orders.front()->at_ms / kDayMs + 1;
}

Evaluation evaluate(const Orders& orders, const Policy& policy, const TrainingOptions& costs) {
  Evaluation evaluation;
  std::vector<Prediction> predictions;
  for (const Example* const order : orders) {
    const Score result =
        assess(order->features, policy.rules, policy.model ? &*policy.model : nullptr);
    add_prediction(predictions, *order, result.value);
    evaluation.verdicts.push_back(result.verdict);
    if (result.verdict == Verdict::kReview) evaluation.decisions.reviewed.add(*order);
    if (result.verdict == Verdict::kReject) evaluation.decisions.rejected.add(*order);
    if (!result.forced_by.empty()) ++evaluation.decisions.forced;
    evaluation.decisions.cost_euros += verdict_cost_euros(*order, result.verdict, costs);
  }
  evaluation.quality = ranking_quality(predictions);
  evaluation.curve = threshold_curve(predictions);
  return evaluation;
}

std::optional<RankingQuality> ranking_quality(const Orders& orders, const ScoreFunction& score_of) {
  std::vector<Prediction> predictions;
  for (const Example* const order : orders) add_prediction(predictions, *order, score_of(*order));
  return ranking_quality(predictions);
}

std::vector<OrderCounts> count_rule_hits(const Orders& orders, const RuleSet& rules) {
  std::vector<OrderCounts> hits(rules.rules.size());
  for (const Example* const order : orders) {
    for (size_t i = 0; i < hits.size(); ++i) {
      if (matches(rules.rules[i], order->features)) hits[i].add(*order);
    }
  }
  return hits;
}

PromotionCheck check_promotion(std::span<const Example> orders, const Model& candidate,
                               const RuleSet& rules, const Model* active) {
  Policy current{.rules = rules};
  if (active != nullptr) current.model = *active;
  const base::WallMs trained_until_ms =
      std::max(candidate.trained_on.last_ms, active != nullptr ? active->trained_on.last_ms : 0);
  const Orders later = orders_in(orders, {.from_ms = trained_until_ms + 1});
  const OrderCounts counts = count_orders(later);
  if (counts.frauds < kPromotionFraudsMin || counts.good == 0) {
    return {false, absl::StrFormat(
                       "%s cannot be compared with %s yet: the orders after the training period "
                       "include %d confirmed frauds and %d good orders, and %d frauds and one good "
                       "order are required",
                       candidate.version, current.version(), counts.frauds, counts.good,
                       kPromotionFraudsMin)};
  }
  const Evaluation before = evaluate(later, current);
  const Evaluation after = evaluate(later, {.rules = rules, .model = candidate});
  const bool passed = after.quality->average_precision > before.quality->average_precision &&
                      after.decisions.cost_euros <= before.decisions.cost_euros;
  return {passed, absl::StrFormat(
                      "%s %s %s on %d later orders with %d frauds: average precision %.3f "
                      "against %.3f, cost %.0f against %.0f euros, %d against %d good orders held",
                      candidate.version, passed ? "beats" : "does not beat", current.version(),
                      counts.orders, counts.frauds, after.quality->average_precision,
                      before.quality->average_precision, after.decisions.cost_euros,
                      before.decisions.cost_euros, after.decisions.good_held(),
                      before.decisions.good_held())};
}

}  // namespace bookstore::fraud_detection
