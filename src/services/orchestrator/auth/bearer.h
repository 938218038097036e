#pragma once

#include <optional>
#include <string_view>

namespace bookstore::orchestrator {

// What follows "Bearer " (in any case) in the value of an Authorization header; empty for another
// scheme and for no header. May be anything: it is for the caller to judge.
std::optional<std::string_view> bearer_token(std::string_view authorization);

}  // namespace bookstore::orchestrator
