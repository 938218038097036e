#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"

namespace bookstore::operators {

// A scope permits a group of admin routes. No scope implies another.
inline constexpr std::string_view kRead = "read";
inline constexpr std::string_view kOrders = "orders";
inline constexpr std::string_view kCatalogue = "catalogue";
inline constexpr std::string_view kCluster = "cluster";
std::vector<std::string> all_scopes();

// The record of a bearer token of an operator or an integration. The secret is not stored.
struct Token {
  int64_t id = 0;
  std::string name;
  std::string hash;  // SHA-256 of the secret, which is too long to guess and so needs no salt.
  std::vector<std::string> scopes;
  base::WallMs created_ms = 0;
  std::optional<base::WallMs> expires_ms;
  std::optional<base::WallMs> revoked_ms;

  bool has_scope(std::string_view scope) const;
  // Returns "active", "expired" or "revoked".
  std::string_view state(base::WallMs now_ms) const;
  bool is_active(base::WallMs now_ms) const { return state(now_ms) == "active"; }
};

// Returns true for 1 to 40 lowercase letters, digits, dots, hyphens and underscores.
bool is_valid_token_name(std::string_view name);

}  // namespace bookstore::operators
