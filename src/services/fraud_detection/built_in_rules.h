#pragma once

#include <string_view>

namespace bookstore::fraud_detection {

// Returns the contents of data/fraud_rules.json, embedded at build time. Parsed by
// built_in_rules().
std::string_view built_in_rules_text();

}  // namespace bookstore::fraud_detection
