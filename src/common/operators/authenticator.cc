#include "operators/authenticator.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"
#include "crypto/hash.h"
#include "keys/platform_key.h"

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

namespace {

constexpr std::string_view kSessionPurpose = "operators' sessions";

}  // namespace

Session Session::begin(base::WallMs now_ms, base::Random& random) {
  return {absl::StrCat(absl::Hex(random.next(), absl::kZeroPad16),
                       absl::Hex(random.next(), absl::kZeroPad16)),
          now_ms + kSessionMs};
}

Authenticator::Authenticator(const keys::KeyRing& platform_key)
    : platform_key_(platform_key),
      cookie_name_("bookstore_operator_" +
                   base::to_hex(platform_key.lookup_key("cookie name").reveal().substr(0, 4))) {}

void Authenticator::set_tokens(std::vector<Token> tokens) {
  const std::lock_guard lock(mutex_);
  tokens_ = std::move(tokens);
}

void Authenticator::end_sessions(const std::vector<std::string>& ids, base::WallMs now_ms) {
  const std::lock_guard lock(mutex_);
  std::erase_if(ended_sessions_,
                [now_ms](const auto& ended) { return ended.second + kSessionMs < now_ms; });
  for (const std::string& id : ids) ended_sessions_.try_emplace(id, now_ms);
}

std::optional<Identity> Authenticator::verify_token(std::string_view secret,
                                                    base::WallMs now_ms) const {
  const auto bytes = keys::parse_key(secret);
  if (!bytes) return std::nullopt;
  auto token = active_token(crypto::sha256(bytes->reveal()), now_ms);
  if (!token) return std::nullopt;
  return Identity{*std::move(token), std::nullopt};
}

// The cookie has the token's hash and not its id, which a restored database may assign again.
std::string Authenticator::issue_cookie(const Token& token, const Session& session,
                                        base::WallMs now_ms) const {
  return platform_key_.sign(
      kSessionPurpose,
      absl::StrCat(base::to_hex(token.hash), ".", session.id, ".", session.expires_ms, ".",
                   std::min(session.expires_ms, now_ms + kSessionIdleMs)));
}

std::optional<Identity> Authenticator::verify_cookie(std::string_view cookie,
                                                     base::WallMs now_ms) const {
  const std::string text(platform_key_.verify(kSessionPurpose, cookie).value_or(""));
  const std::vector<std::string> fields = absl::StrSplit(text, '.');
  int64_t session_expires_ms = 0, cookie_expires_ms = 0;
  if (fields.size() != 4 || !absl::SimpleAtoi(fields[2], &session_expires_ms) ||
      !absl::SimpleAtoi(fields[3], &cookie_expires_ms) || cookie_expires_ms <= now_ms)
    return std::nullopt;
  auto token = active_token(base::from_hex(fields[0]), now_ms);
  const std::lock_guard lock(mutex_);
  if (!token || ended_sessions_.contains(fields[1])) return std::nullopt;
  return Identity{*std::move(token), Session{fields[1], session_expires_ms}};
}

bool Authenticator::admit_unscoped_request(const Token& token, base::WallMs now_ms) {
  const std::lock_guard lock(mutex_);
  const int64_t minute = now_ms / 60'000;
  if (std::exchange(counted_minute_, minute) != minute) unscoped_requests_.clear();
  return ++unscoped_requests_[token.id] <= kUnscopedRequestsPerMinute;
}

// Timing can reveal at most a part of a hash, which does not help to find a secret.
std::optional<Token> Authenticator::active_token(const std::string& hash,
                                                 base::WallMs now_ms) const {
  const std::lock_guard lock(mutex_);
  const auto token = std::ranges::find(tokens_, hash, &Token::hash);
  if (token == tokens_.end() || !token->is_active(now_ms)) return std::nullopt;
  return *token;
}

}  // namespace bookstore::operators
