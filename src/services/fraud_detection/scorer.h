#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "fraud_detection/features.h"

namespace bookstore::fraud_detection {

// A feature is at least so much.
struct Condition {
  size_t feature = 0;  // feature_index()
  double at_least = 0;
};

// One piece of evidence: it holds when all its conditions do. Of the rules with the same code only
// the heaviest that holds counts, so codes have tiers.
struct Rule {
  std::string code;  // stable: the API and the console show it
  std::vector<Condition> when;
  double weight = 0;  // in (0, 1): the suspicion that this evidence makes alone
};

// Rules as data; rules_file.h reads them.
struct RuleSet {
  std::string version;  // in every answer and in the order's row
  double review_from = 0.5;
  double reject_from = 0.8;
  std::vector<Rule> rules;
};

enum class Verdict { kApprove, kReview, kReject };

struct Score {
  double value = 0;  // in [0, 1)
  Verdict verdict = Verdict::kApprove;
  std::vector<std::string_view> reasons;  // codes of the rule set, strongest first
};

// Independent evidence adds up: 1 − Π(1 − weight). More evidence never lowers the score, and none
// alone reaches 1. The reasons point into `rules`.
Score score(const Features& features, const RuleSet& rules);

}  // namespace bookstore::fraud_detection
