#include "fraud_detection/rules_file.h"

#include "base/check.h"
#include "base/status.h"
#include "fraud_detection/built_in_rules.h"
#include "fraud_detection/learning/scorer_file.h"
#include "money/money.h"

namespace bookstore::fraud_detection {
namespace {

constexpr size_t kRulesMax = 500;
constexpr size_t kConditionsMax = 8;
constexpr double kRateMin = 1e-6, kRateMax = 1e9;

std::vector<Condition> read_conditions(const json::Field& field) {
  if (field.present() && !field.value().is_object())
    field.fail("must be an object that maps features to thresholds");
  const std::vector<json::Field> thresholds = field.members();
  if (thresholds.empty() || thresholds.size() > kConditionsMax)
    field.fail("must have 1 to 8 features");
  std::vector<Condition> when;
  for (const json::Field& threshold : thresholds) {
    const auto feature = feature_index(threshold.key());
    if (!feature) threshold.fail("unknown feature");
    const double at_least = threshold.number();
    // A threshold of zero would match every order.
    if (!(static_cast<float>(at_least) > 0)) threshold.fail("must be above 0");
    when.push_back({feature.value_or(0), at_least});
  }
  return when;
}

Rule read_rule(json::Field& fields) {
  Rule rule;
  rule.code = read_scorer_name(fields["code"]);
  rule.when = read_conditions(fields["when"]);
  rule.weight = fields["weight"].number_between(0, 1);
  fields.check_no_unknown_fields();
  return rule;
}

ExchangeRates read_rates(const json::Field& field) {
  ExchangeRates rates;
  for (const json::Field& rate : field.members()) {
    if (!money::currency_decimals(rate.key()) || rate.key() == "EUR")
      rate.fail("must be the ISO 4217 code of a currency other than EUR");
    rates[rate.key()] = rate.number_between(kRateMin, kRateMax);
  }
  return rates;
}

RuleSet read_rule_set(json::Field fields) {
  RuleSet set;
  set.version = read_scorer_name(fields["version"]);
  read_thresholds(fields, set.review_from, set.reject_from);
  if (fields["units_per_euro"].present()) set.rates = read_rates(fields["units_per_euro"]);
  for (json::Field& rule : read_scorer_array(fields["rules"], kRulesMax))
    set.rules.push_back(read_rule(rule));
  fields.check_no_unknown_fields();
  return set;
}

}  // namespace

absl::StatusOr<RuleSet> parse_rules(std::string_view text) {
  return parse_scorer(text, read_rule_set);
}

absl::StatusOr<RuleSet> read_rules(const std::filesystem::path& file) {
  return read_scorer_file(file, parse_rules);
}

const RuleSet& built_in_rules() {
  static const RuleSet kRules = [] {
    auto rules = parse_rules(built_in_rules_text());
    BOOKSTORE_CHECK(rules.ok(), base::describe(rules.status()));
    return *std::move(rules);
  }();
  return kRules;
}

}  // namespace bookstore::fraud_detection
