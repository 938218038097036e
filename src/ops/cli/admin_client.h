#pragma once

#include <filesystem>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"
#include "http/message.h"
#include "http/user_agent.h"
#include "json/json.h"

namespace bookstore::cli {

// An orchestrator (HTTP API server) or its proxy, and the credentials for its admin API.
struct AdminTarget {
  std::string url;  // http[s]://HOST[:PORT][/PATH], without a trailing slash
  std::filesystem::path token_file;
  std::filesystem::path ca_file = {};  // if empty, the system's CAs are trusted
};

// A response of the admin API. For an error status, `body` holds the problem details (RFC 9457).
struct AdminResponse {
  int status = 0;
  std::string etag;
  json::Value body;
  bool ok() const { return status >= 200 && status < 300; }
};

// HTTP client for the admin API of one orchestrator. With HTTPS
// it verifies the certificate and the host name. It follows no redirects. Not thread-safe.
class AdminClient {
 public:
  // Reads the token file; does not connect yet.
  static absl::StatusOr<AdminClient> open(const AdminTarget& target);

  // `path` is relative to /admin/v1. Returns Unavailable or DeadlineExceeded if no valid response
  // arrives within the timeout. An HTTP error status is not an error here.
  absl::StatusOr<AdminResponse> get(const std::string& path);
  // As get(). Sends `if_match` as the If-Match header unless it is empty.
  absl::StatusOr<AdminResponse> post(const std::string& path, const json::Object& body,
                                     const std::string& if_match);
  // As get(), but sends a POST request with `key` as the Idempotency-Key header.
  absl::StatusOr<AdminResponse> create(const std::string& path, const json::Object& body,
                                       const std::string& key);
  // As get(), but sends a POST request with a file as its body.
  absl::StatusOr<AdminResponse> upload(const std::string& path, const std::string& content_type,
                                       const std::string& contents);
  // As get(), but sends a DELETE request.
  absl::StatusOr<AdminResponse> remove(const std::string& path);
  // Returns the unparsed body of a GET request, or an error as body_of() does.
  absl::StatusOr<std::string> get_text(const std::string& path);
  // Returns true if /healthz responds within 1 s, with any status. An admin request to a hung
  // process would block until its timeout.
  bool is_responding();

  // Raises the timeout from 10 s to 5 minutes, for routes that read or write many rows.
  void allow_slow_responses() { timeout_ms_ = 300'000; }
  const AdminTarget& target() const { return target_; }
  const std::string& address() const { return address_; }  // the URL without its scheme

 private:
  AdminClient(const AdminTarget& target, crypto::Secret token);
  absl::StatusOr<http::Response> send(const std::string& method, const std::string& path,
                                      http::Headers headers = {}, std::string_view body = {});
  absl::StatusOr<AdminResponse> parse(const http::Response& response) const;

  const AdminTarget target_;
  const std::string address_;
  crypto::Secret token_;
  http::UserAgent agent_;
  base::DurationMs timeout_ms_ = 10'000;  // exceeds the server's timeout for an action
};

// Returns the body of a successful response. The error for a problem has a hint and the exit code
// kExitNoSuchOrder for an unknown order, kExitUnavailable for 429 and 5xx, or else kExitFailure.
absl::StatusOr<json::Value> body_of(absl::StatusOr<AdminResponse> response);

// Returns `body` if it is an error or has an array at the JSON pointer. Otherwise returns an error
// with kExitUnavailable, so that another server's response is not mistaken for an empty list.
absl::StatusOr<json::Value> require_list(absl::StatusOr<json::Value> body,
                                         const char* pointer = "/items");

}  // namespace bookstore::cli
