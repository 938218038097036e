#include "fraud_detection/rules_file.h"

#include <gtest/gtest.h>

#include "base/status.h"
#include "tests/fakes/fraud_detection/test_orders.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::fraud_detection {
namespace {

constexpr std::string_view kValidRules =
    R"({"version":"v1","review_from":0.4,"reject_from":0.7,
        "rules":[{"code":"much","when":{"amount":10,"express":1},"weight":0.3}]})";

TEST(RulesFile, ParsesValidFile) {
  const auto rules = parse_rules(kValidRules);
  ASSERT_OK(rules);
  EXPECT_EQ(rules->version, "v1");
  EXPECT_EQ(rules->review_from, 0.4);
  EXPECT_EQ(rules->reject_from, 0.7);
  ASSERT_EQ(rules->rules.size(), 1u);
  EXPECT_EQ(rules->rules[0].code, "much");
  EXPECT_EQ(rules->rules[0].when.size(), 2u);
  EXPECT_EQ(rules->rules[0].when[0].feature, feature_index("amount"));
  EXPECT_EQ(rules->rules[0].when[0].at_least, 10);
}

TEST(RulesFile, ParsesExchangeRates) {
  const auto rules =
      parse_rules(R"({"units_per_euro":{"ARS":1700},)" + std::string(kValidRules.substr(1)));
  ASSERT_OK(rules);
  EXPECT_EQ(rules->rates, (ExchangeRates{{"ARS", 1'700}}));
}

struct InvalidCase {
  const char* from;
  const char* to;
  const char* error;
};

TEST(RulesFile, ReportsFirstErrorWithJsonPointer) {
  constexpr InvalidCase kInvalidCases[] = {
      {"\"v1\"", "1", "/version: "},
      {"\"v1\"", "\"V 1\"", "/version: "},
      {"0.4", "0.8", "/review_from: must not be above"},
      {"0.4", "-0.1", "/review_from: must be above 0 and below 1"},
      {"0.7", "1.5", "/reject_from: must be above 0 and below 1"},
      {"0.7", "\"0.7\"", "/reject_from: must be a number"},
      {"\"rules\"", "\"rulez\"", "/rules: is missing"},
      {"\"version\"", "\"colour\":1,\"version\"", "/: has an unknown field \"colour\""},
      {"\"version\"", R"("units_per_euro":{"usd":1},"version")",
       "/units_per_euro/usd: must be the ISO"},
      {"\"version\"", R"("units_per_euro":{"USD":0},"version")",
       "/units_per_euro/USD: must be above"},
      {":10", ":1e-60", "/rules/0/when/amount: must be above 0"},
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
  for (const InvalidCase& invalid : kInvalidCases) {
    std::string text(kValidRules);
    const size_t at = text.find(invalid.from);
    ASSERT_NE(at, std::string::npos) << invalid.from;
    text.replace(at, std::string_view(invalid.from).size(), invalid.to);
    const auto rules = parse_rules(text);
    ASSERT_FALSE(rules.ok()) << text;
    EXPECT_TRUE(base::str(rules.status().message()).starts_with(invalid.error))
        << rules.status() << " for " << invalid.to;
  }
  EXPECT_FALSE(parse_rules("").ok());
  EXPECT_FALSE(parse_rules(std::string(kValidRules) + "x").ok());
  EXPECT_FALSE(read_rules("/nowhere/rules.json").ok());
}

TEST(RulesFile, NameWithEmbeddedNulIsRejected) {
  std::string text(kValidRules);
  text.replace(text.find("v1"), 2, R"(v1\u0000x)");
  const auto rules = parse_rules(text);
  ASSERT_FALSE(rules.ok());
  EXPECT_TRUE(base::str(rules.status().message()).starts_with("/version: ")) << rules.status();
}

// The remaining tests cover the built-in rules.

Counts first_attempt_counts() {
  Counts counts;
  for (SubjectCounts& subject_counts : counts.by_subject) {
    subject_counts.attempts.fill(1);
    for (WindowCounts& distinct_counts : subject_counts.distinct) distinct_counts.fill(1);
    subject_counts.first_use = true;
  }
  return counts;
}

Score score_order(const Order& order, const Counts& counts = first_attempt_counts()) {
  return score(features_of(order, counts), built_in_rules());
}

SubjectCounts& counts_of(Counts& counts, Subject subject) {
  return counts.by_subject[static_cast<size_t>(subject)];
}

TEST(BuiltInRules, OrdinaryOrderScoresZero) {
  EXPECT_EQ(score_order(ordinary_order()).value, 0);
  EXPECT_EQ(score_order(ordinary_order(), Counts{}).value, 0);
}

TEST(BuiltInRules, RejectsBulkExpressOrderWithDisposableEmail) {
  for (const int64_t price_minor : {499, 1'099, 2'599, 9'999}) {
    Order order = ordinary_order();
    order.email = "x@mailinator.com";
    order.quantity_max = order.items = 99;
    order.amount_minor = 99 * price_minor;
    order.express = true;
    const Score score = score_order(order);
    EXPECT_EQ(score.verdict, Verdict::kReject) << price_minor << ": " << score.value;
    ASSERT_GE(reasons_of(score).size(), 2u);
    EXPECT_EQ(reasons_of(score)[0], "disposable_email_high_amount");
    EXPECT_EQ(reasons_of(score)[1], "disposable_email");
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
  EXPECT_EQ(score_order(order).verdict, Verdict::kApprove) << score_order(order).value;
}

TEST(BuiltInRules, DisposableEmailIsReviewedOnlyAtHighAmount) {
  Order order = ordinary_order();
  order.email = "x@yopmail.com";
  EXPECT_EQ(score_order(order).verdict, Verdict::kApprove);
  order.amount_minor = 15'000;
  EXPECT_EQ(score_order(order).verdict, Verdict::kReview);
}

TEST(BuiltInRules, OrdinaryAmountInLowValueCurrencyScoresZero) {
  Order order = ordinary_order();
  order.currency = "HUF";
  order.amount_minor = 1'500'000;
  EXPECT_EQ(score_order(order).value, 0);
}

TEST(BuiltInRules, RejectsReportedCard) {
  Order order = ordinary_order();
  order.card_bin = "410000";
  EXPECT_EQ(score_order(order).verdict, Verdict::kReject);
}

TEST(BuiltInRules, CardTestingIsReviewedThenRejected) {
  Counts counts = first_attempt_counts();
  SubjectCounts& network = counts_of(counts, Subject::kNetwork);
  network.attempts.fill(8);
  network.declines.fill(4);
  network.distinct[0].fill(8);
  EXPECT_EQ(score_order(ordinary_order(), counts).verdict, Verdict::kReview)
      << "half of them declined";
  network.attempts.fill(12);
  network.declines.fill(6);
  network.distinct[0].fill(12);
  EXPECT_EQ(score_order(ordinary_order(), counts).verdict, Verdict::kReject);
  counts = first_attempt_counts();
  counts_of(counts, Subject::kNetwork).attempts.fill(60);
  counts_of(counts, Subject::kNetwork).distinct[0].fill(16);
  EXPECT_EQ(score_order(ordinary_order(), counts).value, 0) << "two classes buy in one minute";
  counts_of(counts, Subject::kNetwork).attempts.fill(150);
  EXPECT_EQ(score_order(ordinary_order(), counts).verdict, Verdict::kReject)
      << "150 attempts in a minute";
  counts = first_attempt_counts();
  counts_of(counts, Subject::kEmail).distinct[0].fill(3);
  EXPECT_EQ(score_order(ordinary_order(), counts).verdict, Verdict::kApprove)
      << "a family may use three cards";
  counts_of(counts, Subject::kEmail).declines.fill(4);
  network.attempts.fill(5);
  network.declines.fill(4);
  EXPECT_EQ(score_order(ordinary_order(), counts).verdict, Verdict::kReview);
}

// Anyone can type another person's e-mail, address or recipient into a checkout.
TEST(BuiltInRules, CountsThatStrangersCanRaiseDoNotChangeScore) {
  Counts counts = first_attempt_counts();
  for (const Subject unverified : {Subject::kEmail, Subject::kAddress, Subject::kRecipient}) {
    SubjectCounts& raised = counts_of(counts, unverified);
    raised.attempts.fill(1'000);
    raised.declines.fill(1'000);
    for (WindowCounts& distinct_counts : raised.distinct)
      distinct_counts.fill(Counters::kLinkedMax);
    raised.other_orders = 1'000;
    raised.mean_minor = 100;
  }
  Order order = ordinary_order();
  order.amount_minor = 40'000;
  EXPECT_EQ(score_order(order, counts).value, score_order(order).value);
}

// Many unrelated shoppers share an address, a network or a recipient.
TEST(BuiltInRules, ApprovesOrderFromBusyAddressAndNetwork) {
  Counts counts = first_attempt_counts();
  for (const Subject shared : {Subject::kAddress, Subject::kNetwork, Subject::kRecipient}) {
    SubjectCounts& shared_counts = counts_of(counts, shared);
    shared_counts.attempts = {10, 100, 600, 2'000, 2'000 + 100 * 6 * 24};
    for (WindowCounts& distinct_counts : shared_counts.distinct)
      distinct_counts.fill(Counters::kLinkedMax);
    shared_counts.first_use = false;
  }
  // One card in ten is declined, which is a normal rate.
  counts_of(counts, Subject::kNetwork).declines = {1, 10, 60, 200, 1'500};
  counts_of(counts, Subject::kAddress).declines = {1, 10, 60, 200, 1'500};
  Order order = ordinary_order();
  order.shipping_country = "PT";
  order.email = "rui@gmail.com";
  EXPECT_EQ(score_order(order, counts).verdict, Verdict::kApprove)
      << score_order(order, counts).value;
  counts_of(counts, Subject::kNetwork).attempts = {150, 200, 600, 2'000, 2'000 + 100 * 6 * 24};
  EXPECT_EQ(score_order(order, counts).verdict, Verdict::kApprove)
      << "the network is busy every day";
}

TEST(BuiltInRules, ManyCardsForOneRecipientAreReviewedOnlyAfterDeclines) {
  Counts counts = first_attempt_counts();
  SubjectCounts& recipient = counts_of(counts, Subject::kRecipient);
  recipient.attempts.fill(12);
  recipient.distinct[0].fill(12);
  Order order = ordinary_order();
  order.shipping_country = order.country;
  EXPECT_EQ(score_order(order, counts).value, 0);
  recipient.declines.fill(4);
  counts_of(counts, Subject::kNetwork).attempts.fill(5);
  counts_of(counts, Subject::kNetwork).declines.fill(4);
  EXPECT_EQ(score_order(order, counts).verdict, Verdict::kReview);
}

// Each rule, at exactly its thresholds, yields its code and weight. No tier of the same code with a
// higher weight masks it.
TEST(BuiltInRules, EveryRuleIsReachable) {
  for (const Rule& rule : built_in_rules().rules) {
    Features features{};
    for (const Condition& condition : rule.when)
      features[condition.feature] = static_cast<float>(condition.at_least);
    RuleSet same_code = built_in_rules();
    std::erase_if(same_code.rules, [&](const Rule& other) { return other.code != rule.code; });
    const Score at = score(features, same_code);
    ASSERT_EQ(reasons_of(at), std::vector<std::string>{rule.code});
    EXPECT_NEAR(at.value, rule.weight, 1e-12)
        << rule.code << ": masked by a tier with a higher weight";
  }
}

}  // namespace
}  // namespace bookstore::fraud_detection
