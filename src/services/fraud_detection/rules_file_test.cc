#include "fraud_detection/rules_file.h"

#include <gtest/gtest.h>

#include "base/status.h"
#include "tests/fakes/fraud_detection/test_orders.h"

namespace bookstore::fraud_detection {
namespace {

constexpr std::string_view kGood =
    R"({"version":"v1","review_from":0.4,"reject_from":0.7,
        "rules":[{"code":"much","when":{"amount":10,"express":1},"weight":0.3}]})";

TEST(RulesFile, ParsesValidFile) {
  const auto rules = parse_rules(kGood);
  ASSERT_TRUE(rules.ok()) << rules.status();
  EXPECT_EQ(rules->version, "v1");
  EXPECT_EQ(rules->review_from, 0.4);
  EXPECT_EQ(rules->reject_from, 0.7);
  ASSERT_EQ(rules->rules.size(), 1u);
  EXPECT_EQ(rules->rules[0].code, "much");
  EXPECT_EQ(rules->rules[0].when.size(), 2u);
  EXPECT_EQ(rules->rules[0].when[0].feature, feature_index("amount"));
  EXPECT_EQ(rules->rules[0].when[0].at_least, 10);
}

struct Bad {
  const char* from;
  const char* to;
  const char* error;
};

TEST(RulesFile, ReportsFirstErrorWithJsonPointer) {
  constexpr Bad kBad[] = {
      {"\"v1\"", "1", "/version: "},
      {"\"v1\"", "\"V 1\"", "/version: "},
      {"0.4", "0.8", "/review_from: must not be above"},
      {"0.4", "-0.1", "/review_from: must be above 0 and below 1"},
      {"0.7", "1.5", "/reject_from: must be above 0 and below 1"},
      {"0.7", "\"0.7\"", "/reject_from: must be a number"},
      {"\"rules\"", "\"rulez\"", "/rules: is missing"},
      {"\"version\"", "\"colour\":1,\"version\"", "/: has an unknown field"},
      {"\"much\"", "\"\"", "/rules/0/code: "},
      {"\"amount\"", "\"amounts\"", "/rules/0/when/amounts: unknown feature"},
      {":10", ":0", "/rules/0/when/amount: must be above 0"},
      {":10", ":\"10\"", "/rules/0/when/amount: must be a number"},
      {"{\"amount\":10,\"express\":1}", "{}", "/rules/0/when: must have 1 to 8"},
      {"0.3", "1", "/rules/0/weight: must be above 0 and below 1"},
      {",\"weight\":0.3", "", "/rules/0/weight: is missing"},
      {"\"weight\"", "\"note\":1,\"weight\"", "/rules/0: has an unknown field"},
      {"[{", "[3,{", "/rules/0: must be an object"},
  };
  for (const Bad& bad : kBad) {
    std::string text(kGood);
    const size_t at = text.find(bad.from);
    ASSERT_NE(at, std::string::npos) << bad.from;
    text.replace(at, std::string_view(bad.from).size(), bad.to);
    const auto rules = parse_rules(text);
    ASSERT_FALSE(rules.ok()) << text;
    EXPECT_TRUE(base::str(rules.status().message()).starts_with(bad.error))
        << rules.status() << " for " << bad.to;
  }
  EXPECT_FALSE(parse_rules("").ok());
  EXPECT_FALSE(parse_rules(std::string(kGood) + "x").ok());
  EXPECT_FALSE(read_rules("/nowhere/rules.json").ok());
}

// The remaining tests cover the built-in rules.

Counts once() {
  Counts counts;
  for (SubjectCounts& of : counts.of) {
    of.attempts.fill(1);
    for (WindowCounts& different : of.distinct) different.fill(1);
    of.first_use = true;
  }
  return counts;
}

Score judge(const Order& order, const Counts& counts = once()) {
  return score(features_of(order, counts), built_in_rules());
}

SubjectCounts& of(Counts& counts, Subject subject) {
  return counts.of[static_cast<size_t>(subject)];
}

TEST(BuiltInRules, OrdinaryOrderScoresZero) {
  EXPECT_EQ(judge(ordinary_order()).value, 0);
  EXPECT_EQ(judge(ordinary_order(), Counts{}).value, 0);
}

TEST(BuiltInRules, RejectsBulkExpressOrderWithDisposableEmail) {
  for (const int64_t price_minor : {499, 1'099, 2'599, 9'999}) {
    Order order = ordinary_order();
    order.email = "x@mailinator.com";
    order.quantity_max = order.items = 99;
    order.amount_minor = 99 * price_minor;
    order.express = true;
    const Score score = judge(order);
    EXPECT_EQ(score.verdict, Verdict::kReject) << price_minor << ": " << score.value;
    ASSERT_GE(score.reasons.size(), 2u);
    EXPECT_EQ(score.reasons[0], "disposable_email_high_amount");
    EXPECT_EQ(score.reasons[1], "disposable_email");
  }
}

TEST(BuiltInRules, ApprovesLargeOrderWithoutOtherSignals) {
  Order order = ordinary_order();
  order.email = "ada@gmail.com";
  order.quantity_max = 99;
  order.items = 9'900;
  order.amount_minor = 100'000'000;
  order.express = true;
  order.at_ms = base::wall_from_civil({2026, 11, 22, 1, 0, 0});  // At night.
  EXPECT_EQ(judge(order).verdict, Verdict::kApprove) << judge(order).value;
}

TEST(BuiltInRules, DisposableEmailIsReviewedOnlyAtHighAmount) {
  Order order = ordinary_order();
  order.email = "x@yopmail.com";
  EXPECT_EQ(judge(order).verdict, Verdict::kApprove);
  order.amount_minor = 15'000;
  EXPECT_EQ(judge(order).verdict, Verdict::kReview);
}

TEST(BuiltInRules, RejectsReportedCard) {
  Order order = ordinary_order();
  order.card_bin = "410000";
  EXPECT_EQ(judge(order).verdict, Verdict::kReject);
}

TEST(BuiltInRules, CardTestingIsReviewedThenRejected) {
  Counts counts = once();
  SubjectCounts& network = of(counts, Subject::kNetwork);
  network.attempts.fill(8);
  network.declines.fill(4);
  network.distinct[0].fill(8);
  EXPECT_EQ(judge(ordinary_order(), counts).verdict, Verdict::kReview) << "half of them declined";
  network.attempts.fill(12);
  network.declines.fill(6);
  network.distinct[0].fill(12);
  EXPECT_EQ(judge(ordinary_order(), counts).verdict, Verdict::kReject);
  counts = once();
  of(counts, Subject::kNetwork).attempts.fill(16);
  of(counts, Subject::kNetwork).distinct[0].fill(16);
  EXPECT_EQ(judge(ordinary_order(), counts).verdict, Verdict::kReject) << "16 cards in a minute";
  counts = once();
  of(counts, Subject::kEmail).distinct[0].fill(3);
  EXPECT_EQ(judge(ordinary_order(), counts).verdict, Verdict::kApprove) << "a family may use three cards";
  of(counts, Subject::kEmail).declines.fill(4);
  EXPECT_EQ(judge(ordinary_order(), counts).verdict, Verdict::kReview);
}

// Many unrelated shoppers share an address, a network or a recipient.
TEST(BuiltInRules, ApprovesOrderFromBusyAddressAndNetwork) {
  Counts counts = once();
  for (const Subject shared : {Subject::kAddress, Subject::kNetwork, Subject::kRecipient}) {
    SubjectCounts& crowd = of(counts, shared);
    crowd.attempts = {10, 100, 600, 2'000, 2'000 + 100 * 6 * 24};
    for (WindowCounts& different : crowd.distinct) different.fill(Counters::kPartnersMax);
    crowd.first_use = false;
  }
  // One card in ten is declined, which is a normal rate.
  of(counts, Subject::kNetwork).declines = {1, 10, 60, 200, 1'500};
  of(counts, Subject::kAddress).declines = {1, 10, 60, 200, 1'500};
  Order order = ordinary_order();
  order.shipping_country = "PT";
  order.email = "rui@gmail.com";
  EXPECT_EQ(judge(order, counts).verdict, Verdict::kApprove) << judge(order, counts).value;
  of(counts, Subject::kNetwork).attempts = {16, 100, 600, 2'000, 2'000 + 100 * 6 * 24};
  EXPECT_EQ(judge(order, counts).verdict, Verdict::kApprove) << "the network is busy every day";
}

TEST(BuiltInRules, ManyCardsForOneRecipientAreReviewedOnlyAfterDeclines) {
  Counts counts = once();
  SubjectCounts& couple = of(counts, Subject::kRecipient);
  couple.attempts.fill(12);
  couple.distinct[0].fill(12);
  Order order = ordinary_order();
  order.shipping_country = order.country;
  EXPECT_EQ(judge(order, counts).value, 0);
  couple.declines.fill(4);
  EXPECT_EQ(judge(order, counts).verdict, Verdict::kReview);
}

// Each rule, at exactly its thresholds, yields its code and weight. No tier of the same code with a
// higher weight masks it.
TEST(BuiltInRules, EveryRuleIsReachable) {
  for (const Rule& rule : built_in_rules().rules) {
    Features features{};
    for (const Condition& condition : rule.when) features[condition.feature] = condition.at_least;
    RuleSet alone = built_in_rules();
    std::erase_if(alone.rules, [&](const Rule& other) { return other.code != rule.code; });
    const Score at = score(features, alone);
    ASSERT_EQ(at.reasons, std::vector<std::string_view>{rule.code});
    EXPECT_NEAR(at.value, rule.weight, 1e-12) << rule.code << ": masked by a tier with a higher weight";
  }
}

}  // namespace
}  // namespace bookstore::fraud_detection
