#pragma once

#include <string_view>

namespace bookstore::fraud_detection {

// Returns the default fraud rules: the contents of data/fraud_rules.json, embedded at build time.
// built_in_rules() in rules_file.h parses them.
std::string_view built_in_rules_text();

}  // namespace bookstore::fraud_detection
