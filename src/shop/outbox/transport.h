#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "crypto/secret.h"
#include "http/user_agent.h"
#include "outbox/message.h"
#include "outbox/mime.h"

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

// Returns InvalidArgument, with a message for the operator, unless `url` is an http or https URL
// without credentials. An IP address in it must pass may_receive_webhooks(). Thread-safe.
absl::Status check_webhook_url(const std::string& url);

// Sends messages, and keeps the connection open between calls. The calls block, a
// webhook for at most 15 s and an e-mail for at most 60 s. Not thread-safe.
class Transport {
 public:
  // `may_continue` is called at least once per second during a call. False aborts the call.
  explicit Transport(const std::function<bool()>& may_continue);
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // `content` is the result of format_mail().
  Attempt send_mail(const SmtpServer& server, const Mail& mail, std::string_view content);
  // Posts JSON. Follows no redirect, uses no proxy, and checks every resolved address with
  // may_receive_webhooks(). Reads at most 64 KiB of the response body.
  Attempt post(const std::string& url, http::Headers headers, const std::string& body);
  // Closes the connection without waiting for the server.
  void close();

 private:
  bool webhook_uses_tls_ = false;  // Of the call in progress, for the address filter.
  http::UserAgent mail_agent_;
  http::UserAgent webhook_agent_;
};

}  // namespace bookstore::outbox
