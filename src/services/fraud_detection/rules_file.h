#pragma once

#include <filesystem>
#include <string_view>

#include "absl/status/statusor.h"
#include "fraud_detection/scorer.h"

namespace bookstore::fraud_detection {

// The form of data/fraud_rules.json, which is built in:
//   {"version": "rules-3", "review_from": 0.5, "reject_from": 0.8,
//    "rules": [{"code": "high_amount", "when": {"amount": 300}, "weight": 0.1}, …]}
// InvalidArgument names the first thing that is wrong by its JSON pointer and what belongs there:
// an unknown feature, a weight outside (0, 1), an unknown member, more than 500 rules.
absl::StatusOr<RuleSet> parse_rules(std::string_view text);

// The same from a file, whose name begins the error.
absl::StatusOr<RuleSet> read_rules(const std::filesystem::path& file);

const RuleSet& built_in_rules();

}  // namespace bookstore::fraud_detection
