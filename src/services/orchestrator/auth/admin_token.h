#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"

namespace bookstore::orchestrator {

// Lifetime of a console session: 12 hours, enough for a long shift.
inline constexpr base::DurationMs kSessionMs = 12LL * 60 * 60 * 1'000;

// Verifies the operators' secret (`Authorization: Bearer <64 hex digits>`), and issues and verifies
// the sessions that browsers use in its place. Immutable and thread-safe.
class AdminToken {
 public:
  // Loads the token from a file that holds 64 hex digits and is readable only by its owner. Returns
  // an error otherwise.
  static absl::StatusOr<std::shared_ptr<const AdminToken>> load(const std::filesystem::path& file);
  explicit AdminToken(crypto::Secret token);

  enum class Verdict { kValid, kMissing, kWrong };
  // Checks the value of an Authorization header. Returns kMissing if it is empty or has another
  // scheme than Bearer. The comparison takes constant time.
  Verdict verify(std::string_view authorization) const;

  // Returns "<expiry in Unix seconds>.<64 hex digits of HMAC-SHA256>", valid until kSessionMs after
  // `now_ms`. Sessions are stateless, so every orchestrator accepts them and they use no memory.
  // Changing the token invalidates all of them.
  std::string create_session(base::WallMs now_ms) const;
  // Returns true if `session` was issued with this token and has not expired.
  bool is_valid_session(std::string_view session, base::WallMs now_ms) const;
  // Returns the name of the session cookie. It is derived from the token because browsers share
  // cookies between the ports of a host, and the consoles of two installations may be open at once.
  const std::string& cookie_name() const { return cookie_name_; }

 private:
  std::string signature(std::string_view expiry) const;

  const crypto::Secret token_;
  const crypto::Secret session_key_;
  const std::string cookie_name_;
};

}  // namespace bookstore::orchestrator
