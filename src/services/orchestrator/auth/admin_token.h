#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"

namespace bookstore::orchestrator {

// How long a browser is signed in before the token is asked for again: a long shift.
inline constexpr base::DurationMs kSessionMs = 12LL * 60 * 60 * 1'000;

// The secret that an operator shows: `Authorization: Bearer <64 hex digits>`, and what a browser
// keeps instead of it once it has been shown, a session. Any thread.
class AdminToken {
 public:
  // From a file like the platform's key: 64 hex digits, for its owner alone.
  static absl::StatusOr<std::shared_ptr<const AdminToken>> load(const std::filesystem::path& file);
  explicit AdminToken(crypto::Secret token);

  enum class Verdict { kWelcome, kMissing, kWrong };
  // Takes as long whatever is wrong with a token of the right length.
  Verdict judge(std::string_view authorization) const;

  // "<its end in seconds>.<64 hex digits of HMAC-SHA256>", good until kSessionMs after `now_ms`.
  // Nothing of it is stored, so every orchestrator knows it, and no number of them fills a memory;
  // another token ends them all.
  std::string begin_session(base::WallMs now_ms) const;
  // One that we began and that has not ended.
  bool knows_session(std::string_view session, base::WallMs now_ms) const;
  // The cookie that holds it. Its name differs from platform to platform: browsers share cookies
  // between the shop of a host, and two consoles may be open side by side.
  const std::string& cookie_name() const { return cookie_name_; }

 private:
  std::string signature(std::string_view end) const;

  const crypto::Secret token_;
  const crypto::Secret session_key_;
  const std::string cookie_name_;
};

}  // namespace bookstore::orchestrator
