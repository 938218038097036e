#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "operators/token.h"
#include "postgres/pool.h"

namespace bookstore::operators {

// Maximum number of unrevoked tokens. Every orchestrator reads them once per second.
inline constexpr int64_t kTokensMax = 500;

// The two changes below are atomic with their audit entries, in which `actor` is recorded.

// Stores the name, hash, scopes and expiry of `token`. Returns ALREADY_EXISTS if an unrevoked token
// has the name, and RESOURCE_EXHAUSTED if there are kTokensMax.
absl::Status create_token(postgres::Pool& pool, const Token& token, const std::string& actor,
                          base::Deadline deadline);
// Returns NOT_FOUND unless an unrevoked token has the name.
absl::Status revoke_token(postgres::Pool& pool, const std::string& name, const std::string& actor,
                          base::Deadline deadline);

enum class Revoked { kOmit, kInclude };
// Returns the tokens, oldest first.
absl::StatusOr<std::vector<Token>> list_tokens(postgres::Connection& connection, Revoked revoked,
                                               base::Deadline deadline);

}  // namespace bookstore::operators
