#pragma once

#include <string_view>

namespace bookstore::resilience {

// data/failure_policy.json as it was when this was built.
std::string_view built_in_policy_text();

}  // namespace bookstore::resilience
