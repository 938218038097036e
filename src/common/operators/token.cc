#include "operators/token.h"

#include <algorithm>

namespace bookstore::operators {

std::vector<std::string> all_scopes() {
  return {std::string(kRead), std::string(kOrders), std::string(kCatalogue), std::string(kCluster)};
}

bool Token::has_scope(std::string_view scope) const {
  return std::ranges::find(scopes, scope) != scopes.end();
}

std::string_view Token::state(base::WallMs now_ms) const {
  if (revoked_ms) return "revoked";
  return expires_ms && *expires_ms <= now_ms ? "expired" : "active";
}

bool is_valid_token_name(std::string_view name) {
  return !name.empty() && name.size() <= 40 &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == name.npos;
}

}  // namespace bookstore::operators
