#include "fraud_detection/assessment.h"

#include <gtest/gtest.h>

#include <initializer_list>

#include "fraud_detection/rules_file.h"
#include "tests/fakes/fraud_detection/test_orders.h"

namespace bookstore::fraud_detection {
namespace {

// Assesses a vector in which the named features are 1, with the built-in rules.
Score assess_with(std::initializer_list<std::string_view> names, const Model* model = nullptr) {
  Features features{};
  for (const std::string_view name : names) features[feature_index(name).value()] = 1;
  return assess(features, built_in_rules(), model);
}

// Returns a model that rejects if the named feature is 1, and otherwise approves.
Model model_rejecting(std::string_view name) {
  return {.intercept = -10, .terms = {{.feature = feature_index(name).value(), .weight = 20}}};
}

TEST(Assessment, BlockedSubjectIsRejectedEvenIfAllowed) {
  for (const std::string_view subject : kSubjectNames) {
    const Score result = assess_with({std::string(subject) + "_blocked", "card_allowed"});
    EXPECT_EQ(result.verdict, Verdict::kReject);
    EXPECT_EQ(result.forced_by, std::vector{"blocked_" + std::string(subject)});
  }
}

TEST(Assessment, AllowListApprovesOnlyCardOrEmailWithKnownCard) {
  EXPECT_EQ(assess_with({"reported_card", "card_allowed"}).verdict, Verdict::kApprove);
  EXPECT_EQ(assess_with({"reported_card", "email_allowed", "known_card"}).verdict,
            Verdict::kApprove);
  EXPECT_EQ(assess_with({"reported_card", "known_card"}).verdict, Verdict::kReject);
  EXPECT_EQ(assess_with({"reported_card", "email_allowed", "address_allowed", "network_allowed",
                         "recipient_allowed"})
                .verdict,
            Verdict::kReject);
}

TEST(Assessment, ConfirmedFraudOnCardEmailOrRecipientHoldsOrder) {
  for (const std::string subject : {"card", "email", "recipient"}) {
    const Score result = assess_with({subject + "_frauds_365d"});
    EXPECT_EQ(result.verdict, Verdict::kReview) << subject;
    EXPECT_EQ(reasons_of(result), std::vector{"confirmed_fraud_" + subject});
  }
  EXPECT_EQ(assess_with({"network_frauds_365d"}).verdict, Verdict::kApprove);
}

TEST(Assessment, UnverifiedLabelsCannotCauseRejectionByRules) {
  const Score victim = assess_with(
      {"email_frauds_365d", "address_frauds_365d", "recipient_frauds_365d", "disposable_email"});
  EXPECT_GE(victim.value, built_in_rules().reject_from);
  EXPECT_EQ(victim.verdict, Verdict::kReview);
  EXPECT_EQ(assess_with({"card_frauds_365d", "disposable_email", "card_country_differs"}).verdict,
            Verdict::kReject);
}

TEST(Assessment, UnverifiedHistoryCannotCauseRejectionByModel) {
  for (const std::string_view name :
       {"email_frauds_7d", "address_attempts_1h", "amount_over_mean", "network_fraud_share"}) {
    const Model model = model_rejecting(name);
    EXPECT_EQ(assess_with({name}, &model).verdict, Verdict::kReview) << name;
  }
  const Model model = model_rejecting("card_frauds_7d");
  EXPECT_EQ(assess_with({"card_frauds_7d"}, &model).verdict, Verdict::kReject);
}

// Returns a model that has a term for the named feature and approves every order.
Model model_approving(std::string_view name) {
  return {.intercept = -10, .terms = {{.feature = feature_index(name).value(), .weight = 1}}};
}

TEST(Assessment, RulesOnFeaturesWithoutModelTermStillHoldOrder) {
  const Model model = model_approving("disposable_email");
  const Score held = assess_with({"card_frauds_365d", "disposable_email"}, &model);
  EXPECT_EQ(held.verdict, Verdict::kReview);
  EXPECT_EQ(held.forced_by, std::vector<std::string>{"confirmed_fraud_card"});
  EXPECT_EQ(assess_with({"address_frauds_365d", "disposable_email"}, &model).verdict,
            Verdict::kApprove);
}

TEST(Assessment, TermForCardFraudsCoversOnlyFraudsOfThatCard) {
  const Model model = model_approving("card_frauds_365d");
  EXPECT_EQ(assess_with({"card_frauds_365d", "email_frauds_365d"}, &model).verdict,
            Verdict::kApprove);
  EXPECT_EQ(assess_with({"email_frauds_365d"}, &model).verdict, Verdict::kReview);
}

TEST(Assessment, ModelReplacesReviewsOfRulesButNotRejections) {
  const Model model = model_approving("email_frauds_365d");
  const Score approved = assess_with({"email_frauds_365d"}, &model);
  EXPECT_EQ(approved.verdict, Verdict::kApprove);
  EXPECT_TRUE(approved.forced_by.empty());
  const Score rejected = assess_with({"reported_card"}, &model);
  EXPECT_EQ(rejected.verdict, Verdict::kReject);
  EXPECT_EQ(rejected.forced_by, std::vector<std::string>{"reported_card"});
}

TEST(Assessment, ForcedVerdictKeepsScoreAndContributions) {
  const Model model = model_approving("express");
  for (const char* cause : {"card_blocked", "card_allowed", "reported_card", "card_frauds_365d"}) {
    const Score forced = assess_with({"express", cause}, &model);
    EXPECT_EQ(forced.forced_by.size(), 1u) << cause;
    EXPECT_EQ(forced.value, assess_with({"express"}, &model).value) << cause;
    EXPECT_EQ(reasons_of(forced), std::vector<std::string>{"express"}) << cause;
  }
  EXPECT_EQ(assess_with({"disposable_email", "card_blocked"}).value,
            assess_with({"disposable_email"}).value);
}

TEST(Assessment, RulesDoNotWeakenOrRepeatTheVerdictOfAModel) {
  const Model model = model_rejecting("express");
  for (const char* cause : {"reported_card", "card_frauds_365d"}) {
    const Score result = assess_with({"express", cause}, &model);
    EXPECT_EQ(result.verdict, Verdict::kReject) << cause;
    EXPECT_TRUE(result.forced_by.empty()) << cause;
  }
}

TEST(Assessment, RuleAboveTheRangeOfAModelTermStillHoldsOrder) {
  Model model = model_approving("card_attempts_10min");
  model.intercept = -20;
  Features burst{};
  burst[model.terms[0].feature] = 10;
  model.terms[0].maximum = 2;
  EXPECT_EQ(assess(burst, built_in_rules(), &model).verdict, Verdict::kReview);
  model.terms[0].maximum = 10;
  EXPECT_EQ(assess(burst, built_in_rules(), &model).verdict, Verdict::kApprove);
}

}  // namespace
}  // namespace bookstore::fraud_detection
