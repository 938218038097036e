#pragma once

#include <string_view>

namespace bookstore::failure_policy {

// Returns the default failure policy (deadlines, retries, circuit breakers and fallbacks for calls
// between services): the contents of data/failure_policy.json as embedded at build time.
std::string_view built_in_policy_text();

}  // namespace bookstore::failure_policy
