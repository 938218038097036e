#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "keys/platform_key.h"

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

// Absolute lifetime and idle timeout of a console session (OWASP ASVS 4.0, 3.3.2, level 2).
inline constexpr base::DurationMs kSessionMs = 12LL * 60 * 60 * 1'000;
inline constexpr base::DurationMs kSessionIdleMs = 30LL * 60 * 1'000;
// Limits the sign-ins, sign-outs and denied requests of one token that reach the audit log.
inline constexpr int kUnscopedRequestsPerMinute = 120;

// A console session. All of its state is in a signed cookie, so every orchestrator accepts it.
struct Session {
  std::string id;
  base::WallMs expires_ms = 0;

  static Session begin(base::WallMs now_ms, base::Random& random);
};

// An authenticated caller.
struct Identity {
  Token token;
  std::optional<Session> session;  // Set if the credential was a session cookie.
};

// Verifies bearer tokens and session cookies against a list in memory. Performs no I/O.
// Thread-safe.
class Authenticator {
 public:
  // `platform_key` signs the sessions, and must outlive this object.
  explicit Authenticator(const keys::KeyRing& platform_key);

  void set_tokens(std::vector<Token> tokens);
  // Rejects the cookies of these sessions from now on. Each id is kept for kSessionMs.
  void end_sessions(const std::vector<std::string>& ids, base::WallMs now_ms);

  // Returns the caller if `secret` (64 hex digits) belongs to an active token.
  std::optional<Identity> verify_token(std::string_view secret, base::WallMs now_ms) const;
  // Returns the caller if the cookie is authentic, the session has neither timed out nor ended, and
  // its token is active.
  std::optional<Identity> verify_cookie(std::string_view cookie, base::WallMs now_ms) const;

  // Returns a cookie value that is valid for kSessionIdleMs, but not beyond the session's expiry.
  std::string issue_cookie(const Token& token, const Session& session, base::WallMs now_ms) const;
  // The name depends on the key, because browsers share cookies between the ports of a host, and
  // the consoles of two installations may be open at once.
  const std::string& cookie_name() const { return cookie_name_; }

  // Counts a request that needs no scope but causes an audit entry. Returns false beyond
  // kUnscopedRequestsPerMinute, so that a token without privileges cannot fill the log.
  bool admit_unscoped_request(const Token& token, base::WallMs now_ms);

 private:
  std::optional<Token> active_token(const std::string& hash, base::WallMs now_ms) const;

  const keys::KeyRing& platform_key_;
  const std::string cookie_name_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::vector<Token> tokens_;
  std::map<std::string, base::WallMs, std::less<>> ended_sessions_;  // Id and time of the end.
  int64_t counted_minute_ = 0;
  std::map<int64_t, int> unscoped_requests_;  // By token id, in counted_minute_.
};

}  // namespace bookstore::operators
