#pragma once

#include <string>
#include <vector>

#include "fraud_detection/features.h"

namespace bookstore::fraud_detection {

// One condition of a fraud rule. Matches if the feature (a number computed from the order, see
// features.h) is at least the threshold.
struct Condition {
  size_t feature = 0;  // Index from feature_index().
  double at_least = 0;
};

// A fraud signal that matches if all of its conditions do. Among matching rules with the same code,
// only the highest weight counts, so a code can have several tiers.
struct Rule {
  std::string code;  // Stable reason code, shown by the API and the console.
  std::vector<Condition> when;
  double weight = 0;  // In (0, 1). The score if only this rule matches.
};

// A versioned list of rules with its verdict thresholds. rules_file.h parses it from JSON.
struct RuleSet {
  std::string version;  // Returned with every score and stored with the order.
  // Lowest scores, inclusive, at which an order is held for manual review and rejected.
  double review_from = 0.5;
  double reject_from = 0.8;
  std::vector<Rule> rules;
  ExchangeRates rates = {};  // Replace the built-in rates. Pass them to features_of().
};

enum class Verdict { kApprove, kReview, kReject };  // In the order of strictness.

// One cause of a score.
struct Contribution {
  std::string reason;  // The code of a rule or the name of a feature.
  // The weight of the rule, or the amount by which the feature raises a model's log-odds.
  double value = 0;
};
// Reviewers see this many contributions.
inline constexpr size_t kContributionsShown = 3;

struct Score {
  double value = 0;  // In [0, 1]. Only a model's value is a probability.
  Verdict verdict = Verdict::kApprove;
  std::vector<Contribution> contributions;  // To `value`, largest first.
  // The codes of the list entry or the rules that set the verdict regardless of `value`.
  std::vector<std::string> forced_by;
};

// Returns true if all conditions of `rule` hold.
bool matches(const Rule& rule, const Features& features);

// Returns the verdict for a score, given the inclusive lower bounds of review and rejection.
Verdict verdict_of(double value, double review_from, double reject_from);

// Scores a feature vector. Matching rules combine as independent evidence (noisy-OR): score = 1 −
// Π(1 − weight). An additional match never lowers the score, and no single rule reaches 1. There
// is one contribution per matching code. assess() makes the final decision. Thread-safe.
Score score(const Features& features, const RuleSet& rules);

}  // namespace bookstore::fraud_detection
