#pragma once

#include <optional>
#include <string_view>

namespace bookstore::orchestrator {

// Returns the text after "Bearer " (case-insensitive) in an Authorization header value, or nullopt
// for another scheme or an empty value. The token is not validated.
std::optional<std::string_view> bearer_token(std::string_view authorization);

}  // namespace bookstore::orchestrator
