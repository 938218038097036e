#include "fraud_detection/evaluation/backtest.h"

#include <gtest/gtest.h>

#include "fraud_detection/evaluation/baselines.h"

namespace bookstore::fraud_detection {
namespace {

constexpr size_t kAmountIndex = index_of(Feature::kAmount);

Example past_order(int64_t day, float amount, bool fraud, SubjectKey card = kNoSubject) {
  Example order{.at_ms = day * kDayMs, .card = card, .fraud = fraud};
  order.known_ms = fraud ? (day + 7) * kDayMs : 0;
  order.features[kAmountIndex] = amount;
  return order;
}

// Holds orders from 500 euros and rejects them from 1,000 euros.
RuleSet amount_rules() {
  return {.version = "rules",
          .rules = {{"high", {{kAmountIndex, 500}}, 0.6}, {"high", {{kAmountIndex, 1'000}}, 0.9}}};
}

// Holds orders from 100 euros. It was trained on the days up to 9.
Model amount_model() {
  return {.version = "model",
          .review_from = 0.5,
          .reject_from = 0.99,
          .terms = {{.feature = kAmountIndex, .maximum = 300, .centre = 100, .weight = 0.02}},
          .trained_on = {.last_ms = 9 * kDayMs}};
}

// The rules miss these frauds, and amount_model() catches them.
std::vector<Example> orders_with_frauds(int64_t day, size_t frauds) {
  std::vector<Example> orders(100, past_order(day, 20, false));
  orders.insert(orders.end(), frauds, past_order(day, 200, true));
  return orders;
}

TEST(Backtest, CountsVerdictsCostsAndRuleHitsByOutcome) {
  std::vector<Example> examples = {past_order(0, 10, false),    past_order(0, 30, true),
                                   past_order(1, 600, true),    past_order(1, 600, false),
                                   past_order(3, 2'000, false), past_order(3, 2'000, false)};
  examples.back().outcome_known = false;
  const Orders orders = orders_in(examples, {});
  const Evaluation result = evaluate(
      orders, {.rules = amount_rules()},
      {.review_cost_euros = 1, .chargeback_fee_euros = 100, .false_rejection_cost_euros = 1'000});
  EXPECT_EQ(count_days(orders), 4);
  EXPECT_EQ(result.decisions.frauds_caught(), 1u);
  EXPECT_EQ(result.decisions.good_held(), 2u);
  EXPECT_EQ(result.decisions.rejected.orders, 2u);
  EXPECT_DOUBLE_EQ(result.decisions.cost_euros, 2 * 1 + (30 + 100) + 1'000);
  EXPECT_EQ(result.curve.back().good, 3u);
  const std::vector<OrderCounts> hits = count_rule_hits(orders, amount_rules());
  EXPECT_EQ(hits[0].orders, 4u);
  EXPECT_EQ(hits[0].frauds, 1u);
  EXPECT_EQ(hits[1].orders, 2u);
}

TEST(Backtest, ForcedVerdictCountsAsHeldButDoesNotChangeTheRanking) {
  std::vector<Example> examples = orders_with_frauds(10, 10);
  examples[0].features[index_of(Subject::kCard, EvidenceFeature::kBlocked)] = 1;
  const Evaluation result = evaluate(orders_in(examples, {}), {amount_rules(), amount_model()});
  EXPECT_DOUBLE_EQ(result.quality->average_precision, 1);
  EXPECT_EQ(result.decisions.good_held(), 1u);
  EXPECT_EQ(result.decisions.forced, 1u);
}

TEST(TrainingExamples, OmitUnknownOutcomesAndLaterKnowledge) {
  std::vector<Example> examples = {past_order(0, 1, true), past_order(1, 2, true),
                                   past_order(2, 3, false), past_order(3, 4, true),
                                   past_order(4, 5, true)};
  examples[2].outcome_known = false;
  const auto selected = training_examples(examples, {kDayMs, 4 * kDayMs}, 8 * kDayMs);
  ASSERT_EQ(selected.size(), 2u);
  EXPECT_TRUE(selected[0].fraud);
  EXPECT_EQ(selected[1].at_ms, 3 * kDayMs);
  EXPECT_FALSE(selected[1].fraud);
}

TEST(RemoveKnownCards, RemovesACardFromTheDayAfterItsFraudBecameKnown) {
  const std::vector<Example> examples = {past_order(0, 1, true, 5),  past_order(0, 1, true),
                                         past_order(7, 1, false, 5), past_order(8, 1, false, 5),
                                         past_order(8, 1, false, 6), past_order(8, 1, false)};
  Orders orders = orders_in(examples, {.from_ms = kDayMs});
  remove_known_cards(orders, orders_in(examples, {}));
  EXPECT_EQ(orders, (Orders{&examples[2], &examples[4], &examples[5]}));
}

TEST(Promotion, OfABetterModelNeedsTenFraudsAfterItsTrainingPeriod) {
  const auto passes = [](int64_t day, size_t frauds) {
    return check_promotion(orders_with_frauds(day, frauds), amount_model(), amount_rules(), nullptr)
        .passed;
  };
  EXPECT_TRUE(passes(10, 10));
  EXPECT_FALSE(passes(10, 9));
  EXPECT_FALSE(passes(9, 50));
}

TEST(Promotion, OfAModelThatRanksWellButRejectsGoodOrdersFails) {
  Model model = amount_model();
  model.review_from = model.reject_from = 0.01;
  const PromotionCheck check =
      check_promotion(orders_with_frauds(10, 10), model, amount_rules(), nullptr);
  EXPECT_FALSE(check.passed);
  EXPECT_EQ(check.explanation,
            "model does not beat rules on 110 later orders with 10 frauds: average precision 1.000 "
            "against 0.091, cost 6000 against 2200 euros, 100 against 0 good orders held");
}

TEST(Promotion, ComparesWithTheActiveModelAfterBothTrainingPeriods) {
  const std::vector<Example> orders = orders_with_frauds(10, 10);
  Model active = amount_model();
  EXPECT_FALSE(check_promotion(orders, amount_model(), amount_rules(), &active).passed);
  active.terms[0].weight = -0.02;
  EXPECT_TRUE(check_promotion(orders, amount_model(), amount_rules(), &active).passed);
  active.trained_on.last_ms = 10 * kDayMs;
  EXPECT_FALSE(check_promotion(orders, amount_model(), amount_rules(), &active).passed);
}

// Every day, each of ten networks has one order. All orders of the network 1 are frauds.
std::vector<Event> events_with_fraudulent_network() {
  std::vector<Event> events;
  for (uint64_t i = 0; i < 300; ++i) {
    Event& event = events.emplace_back();
    event.at_ms = static_cast<int64_t>(i / 10) * kDayMs;
    event.keys[static_cast<size_t>(Subject::kNetwork)] = i % 10 + 1;
    event.fraud = i % 10 == 0;
  }
  return events;
}

TEST(PlainRegression, LearnsFromEarlierLabelsButNotFromAnOrdersOwn) {
  std::vector<Event> events = events_with_fraudulent_network();
  const Period training{10 * kDayMs, 20 * kDayMs};
  const auto scores = score_by_plain_regression(events, training, 0, 30 * kDayMs).value();
  ASSERT_EQ(scores.size(), 200u);
  EXPECT_GT(scores[190], 0);
  EXPECT_LT(scores[199], 0);
  events.back().fraud = true;
  EXPECT_EQ(score_by_plain_regression(events, training, 0, 30 * kDayMs).value(), scores);
}

}  // namespace
}  // namespace bookstore::fraud_detection
