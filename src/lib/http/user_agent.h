#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/ip_address.h"
#include "http/response.h"

namespace bookstore::http {

// These are fixed for a UserAgent, because they also hold for the connections that it reuses.
struct UserAgentOptions {
  std::string name;  // The User-Agent header. Empty for none.
  // Called with the resolved address of every new connection, also after a redirect, so DNS
  // rebinding cannot bypass it. False blocks the address. If unset, every address is allowed.
  std::function<bool(const base::IpAddress&)> may_connect;
  // If set, it is called at least once a second during a transfer. False cancels the transfer.
  std::function<bool()> may_continue;
  size_t body_bytes_max = 16 << 20;         // Of a response.
  int redirects_max = 0;                    // With 0, a redirect is returned as the response.
  base::DurationMs connect_timeout_ms = 0;  // With 0, the timeout of the transfer applies.
  // Uses the variables https_proxy and no_proxy for https URLs. Ignored if `may_connect` is set,
  // because a proxy would bypass it. Nothing else ever goes through a proxy.
  bool use_https_proxy = false;
  std::string ca_file;  // PEM. Replaces the system's certificates unless it is empty.
  std::string client_certificate_file;
  std::string client_key_file;
};

struct OutgoingRequest {
  std::string method = "GET";
  std::string url;  // http or https.
  Headers headers;
  std::string_view body;
  std::string_view bearer_token;  // Empty for none.
  // If a reused connection closes before any response, the server may have executed the request.
  // It is then sent again on a new connection only if this is set or the method is GET or HEAD.
  bool may_resend = false;
};

// The result of a request. After a failure, the server may still have executed the request.
struct Transfer {
  enum class Failure {
    kNone,     // The response is complete, whatever its status.
    kInvalid,  // A malformed URL or header, another protocol, or too many redirects.
    kBlocked,  // By `may_connect`.
    kCertificate,
    kTimeout,
    kCancelled,
    kTooLarge,
    kNetwork,
  };
  Failure failure = Failure::kNone;
  std::string reason;  // A fixed text, which is safe to log.
  std::string detail;  // More precise than `reason`, but it can quote the URL or the server.
  // What has arrived, even after a failure, with at most 100 headers. Status 0 means nothing.
  Response response = {.status = 0};
  int64_t retry_after_seconds = 0;  // 0 without a Retry-After header.

  bool ok() const { return failure == Failure::kNone; }
  // Returns DEADLINE_EXCEEDED for a timeout and UNAVAILABLE otherwise.
  absl::Status error(const std::string& message) const;
};

struct OutgoingMail {
  std::string url;          // smtp or smtps.
  bool require_tls = true;  // False disables STARTTLS.
  std::string ca_file;      // PEM. Trusted in addition to the system's certificate folder.
  std::string user;
  std::optional<std::string_view> password;  // nullopt disables AUTH.
  std::string from;
  std::string to;
  std::string_view content;  // An RFC 5322 message.
};

struct MailFailure {
  enum class Step { kSession, kLogin, kSender, kRecipient, kMessage };
  Step step = Step::kSession;
  int reply_code = 0;  // The server's last one. Below 400 if it has refused nothing.
  std::string reason;  // A fixed text, which is safe to log.
};

// Sends HTTP requests and e-mails with libcurl (ADR 112), and keeps connections open between calls.
// TLS needs version 1.2 and a valid certificate. Calls block for at most `timeout_ms`, which
// includes name resolution and redirects, and run the callbacks on their thread. Not thread-safe.
class UserAgent {
 public:
  explicit UserAgent(UserAgentOptions options);

  Transfer send(const OutgoingRequest& request, base::DurationMs timeout_ms);
  // Returns nullopt if the server has accepted the e-mail. A failure closes the connection.
  std::optional<MailFailure> send_mail(const OutgoingMail& mail, base::DurationMs timeout_ms);
  // Closes the connections without waiting for the server. The next call connects again.
  void close() { curl_.reset(); }

 private:
  void* handle();

  UserAgentOptions options_;
  std::unique_ptr<void, void (*)(void*)> curl_;  // Null while closed.
};

struct ServerUrl {
  std::string scheme;
  std::string host;                        // Without brackets.
  std::optional<base::IpAddress> address;  // Set if the host is an IP address.
  bool has_credentials = false;
};

// Parses `url` as UserAgent does. Returns nullopt if it is malformed. Thread-safe.
std::optional<ServerUrl> parse_server_url(const std::string& url);

// Decodes percent-encoding, and keeps a '%' that starts no escape. Thread-safe.
std::string percent_decode_leniently(const std::string& text);

}  // namespace bookstore::http
