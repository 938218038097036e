#pragma once

#include <filesystem>
#include <string_view>

#include "absl/status/statusor.h"
#include "fraud_detection/scorer.h"

namespace bookstore::fraud_detection {

// Parses a fraud rule set in the format of data/fraud_rules.json:
//   {"version": "rules-3", "review_from": 0.5, "reject_from": 0.8,
//    "rules": [{"code": "high_amount", "when": {"amount": 300}, "weight": 0.1}, …]}
// Returns InvalidArgument with the JSON pointer of the first error, such as an unknown feature, a
// weight outside (0, 1), an unknown field or more than 500 rules.
absl::StatusOr<RuleSet> parse_rules(std::string_view text);

// Reads and parses a rules file. The message of a parse error starts with the file name.
absl::StatusOr<RuleSet> read_rules(const std::filesystem::path& file);

// Returns the rule set that was embedded at build time. Thread-safe.
const RuleSet& built_in_rules();

}  // namespace bookstore::fraud_detection
