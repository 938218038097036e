#include "orchestrator/auth/bearer.h"

#include <algorithm>

namespace bookstore::orchestrator {

std::optional<std::string_view> bearer_token(std::string_view authorization) {
  constexpr std::string_view kScheme = "bearer ";
  const bool is_bearer = authorization.size() >= kScheme.size() &&
                         std::equal(kScheme.begin(), kScheme.end(), authorization.begin(),
                                    [](char ours, char theirs) { return ours == (theirs | 0x20); });
  if (!is_bearer) return std::nullopt;
  return authorization.substr(kScheme.size());
}

}  // namespace bookstore::orchestrator
