#pragma once

#include <optional>
#include <string_view>

namespace bookstore::orchestrator {

// Returns the text after "Bearer " (case-insensitive) in an Authorization header value, or nullopt
// if the value does not start with it. The token is not validated and may be empty.
std::optional<std::string_view> bearer_token(std::string_view authorization);

}  // namespace bookstore::orchestrator
