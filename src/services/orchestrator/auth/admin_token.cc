#include "orchestrator/auth/admin_token.h"

#include "base/bytes.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "crypto/platform_key.h"
#include "orchestrator/auth/bearer.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {

AdminToken::AdminToken(crypto::Secret token)
    : token_(std::move(token)),
      session_key_(crypto::derive_key(token_, "operators' sessions")),
      cookie_name_("bookstore_operator_" + signature("name").substr(0, 8)) {}

absl::StatusOr<std::shared_ptr<const AdminToken>> AdminToken::load(
    const std::filesystem::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto token, crypto::load_key_file(file));
  return std::make_shared<const AdminToken>(std::move(token));
}

AdminToken::Verdict AdminToken::verify(std::string_view authorization) const {
  const auto token = bearer_token(authorization);
  if (!token) return Verdict::kMissing;
  const auto presented = crypto::parse_key(*token);
  return presented && crypto::equal_constant_time(presented->reveal(), token_.reveal())
             ? Verdict::kValid
             : Verdict::kWrong;
}

std::string AdminToken::signature(std::string_view expiry) const {
  return base::to_hex(crypto::hmac_sha256(session_key_.reveal(), expiry));
}

std::string AdminToken::create_session(base::WallMs now_ms) const {
  const std::string expiry = std::to_string((now_ms + kSessionMs) / 1'000);
  return expiry + "." + signature(expiry);
}

bool AdminToken::is_valid_session(std::string_view session, base::WallMs now_ms) const {
  const size_t dot = session.find('.');
  if (dot == std::string_view::npos) return false;
  const std::string_view expiry = session.substr(0, dot);
  if (!crypto::equal_constant_time(session.substr(dot + 1), signature(expiry))) return false;
  return parse_number(expiry, now_ms / 1'000 + 1, INT64_MAX).has_value();
}

}  // namespace bookstore::orchestrator
