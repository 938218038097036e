#pragma once

#include <string_view>

namespace bookstore::fraud_detection {

// data/fraud_rules.json as it was when this was built.
std::string_view built_in_rules_text();

}  // namespace bookstore::fraud_detection
