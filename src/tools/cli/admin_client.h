#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"
#include "http/message.h"
#include "http/user_agent.h"
#include "json/json.h"
#include "platform/state/address.h"
#include "platform/state/install_paths.h"

namespace bookstore::cli {

// The address of an orchestrator's admin API and the token file for it.
struct AdminTarget {
  platform::Address address;
  std::filesystem::path token_file;
  bool https = false;
  std::filesystem::path ca_file = {};  // if empty, the system's CAs are trusted
  std::string base_path = {};          // the shop's sub-path, such as /shop
};
// Selects the platform (the set of processes that `./bookstore up` runs) that a command operates
// on: --state, --url and --token-file.
struct AdminOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::string url;                   // http[s]://HOST[:PORT][/PATH]; if empty, read from `state`
  std::filesystem::path token_file;  // if empty, read from `state`
  std::filesystem::path ca_file = {};
  bool allow_plain_http = false;  // for a `url` that is not on the loopback interface
};
// Returns the orchestrator (HTTP API server) at `options.url`, or all orchestrators of the local
// platform. Returns InvalidArgument for an invalid URL, a URL without a token file or a remote
// http:// URL that is not explicitly allowed, and FailedPrecondition if no local platform is
// running or it has no admin token.
absl::StatusOr<std::vector<AdminTarget>> find_admins(const AdminOptions& options);
// Returns true if /healthz responds within 1 s, with any status. An admin request to a hung process
// would block for 10 s.
bool is_responding(const AdminTarget& target, const base::Clock& clock);
// Returns the first of find_admins() that responds, since each can serve every order. If none
// responds, returns the first.
absl::StatusOr<AdminTarget> find_admin(const AdminOptions& options, const base::Clock& clock);

// A response of the admin API. For an error status, `body` holds the problem details (RFC 9457).
struct AdminResponse {
  int status = 0;
  std::string etag;
  json::Value body;
  bool ok() const { return status >= 200 && status < 300; }
};

// HTTP client for the admin API of one orchestrator, used by the bookstorectl commands. With HTTPS
// it verifies the certificate and the host name. It follows no redirects. Not thread-safe.
class AdminClient {
 public:
  // Reads the token file; does not connect yet.
  static absl::StatusOr<AdminClient> open(const AdminTarget& target);

  // `path` is relative to /admin/v1. Returns Unavailable or DeadlineExceeded if no valid response
  // arrives within 10 s. An HTTP error status is not an error here.
  absl::StatusOr<AdminResponse> get(const std::string& path);
  // As get(). Sends `if_match` as the If-Match header unless it is empty.
  absl::StatusOr<AdminResponse> post(const std::string& path, const json::Object& body,
                                     const std::string& if_match);
  // As get(), but sends a POST request with `key` as the Idempotency-Key header.
  absl::StatusOr<AdminResponse> create(const std::string& path, const json::Object& body,
                                       const std::string& key);
  // As get(), but sends a POST request with a CSV file as its body.
  absl::StatusOr<AdminResponse> post_csv(const std::string& path, const std::string& contents);
  // As get(), but sends a DELETE request.
  absl::StatusOr<AdminResponse> remove(const std::string& path);
  // As get(), but returns the body unparsed.
  absl::StatusOr<http::Response> get_text(const std::string& path);
  const std::string& address() const { return address_; }  // HOST:PORT

 private:
  AdminClient(const AdminTarget& target, crypto::Secret token);
  absl::StatusOr<http::Response> send(const std::string& method, const std::string& path,
                                      http::Headers headers = {}, std::string_view body = {});
  absl::StatusOr<AdminResponse> parse(const http::Response& response) const;

  const AdminTarget target_;
  const std::string address_;
  crypto::Secret token_;
  http::UserAgent agent_;
};

// Opens a client for the result of find_admin(), using the system clock.
absl::StatusOr<AdminClient> connect(const AdminOptions& options);

}  // namespace bookstore::cli
