#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "crypto/secret.h"

namespace bookstore::outbox {

// smtp:// requires STARTTLS, unless the host is a loopback address and `ca_file` is empty.
struct SmtpServer {
  std::string url;  // Empty if there is no server.
  std::string user;
  std::shared_ptr<const crypto::Secret> password;  // Null disables AUTH.
  std::string ca_file;                             // Empty for the system's certificates.
};

// Returns true if the host is `localhost` or a loopback address. Returns InvalidArgument, without
// quoting `url`, unless it is an smtp or smtps URL without credentials. Thread-safe.
absl::StatusOr<bool> is_loopback_smtp_url(const std::string& url);

}  // namespace bookstore::outbox
