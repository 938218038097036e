#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"
#include "http/client.h"
#include "json/json.h"
#include "platform/state/address.h"
#include "platform/state/install_paths.h"

namespace bookstore::cli {

// The address of an orchestrator's admin API and the token file for it.
struct AdminTarget {
  platform::Address address;
  std::filesystem::path token_file;
};
// Selects the platform that a command operates on: --state, --url and --token-file.
struct AdminOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::string url;                   // http://HOST:PORT; if empty, read from `state`
  std::filesystem::path token_file;  // if empty, read from `state`
};
// Returns the orchestrator at `options.url`, or all orchestrators of the local platform. Returns an
// error if no platform is running or there is no token file.
absl::StatusOr<std::vector<AdminTarget>> find_admins(const AdminOptions& options);
// Returns true if /healthz responds within 1 s. An admin request to a hung process would take 10 s.
bool is_responding(const AdminTarget& target, const base::Clock& clock);
// Returns the first orchestrator that responds, since each can serve every order. If none responds,
// returns the first.
absl::StatusOr<AdminTarget> find_admin(const AdminOptions& options, const base::Clock& clock);

// A response of the admin API, including error responses (problem details).
struct AdminResponse {
  int status = 0;
  std::string etag;
  json::Value body;
  bool ok() const { return status >= 200 && status < 300; }
};

// HTTP client for the admin API of one orchestrator, used by the bookstorectl commands. Not
// thread-safe.
class AdminClient {
 public:
  // Reads the token file; does not connect yet. `clock` must outlive the client.
  static absl::StatusOr<AdminClient> open(const AdminTarget& target, const base::Clock& clock);

  // `path` is relative to /admin/v1. Returns Unavailable or DeadlineExceeded if no valid response
  // arrives within 10 s. An HTTP error status is not an error here.
  absl::StatusOr<AdminResponse> get(const std::string& path);
  // As get(). Sends `if_match` as the If-Match header unless it is empty.
  absl::StatusOr<AdminResponse> post(const std::string& path, const json::Object& body,
                                     const std::string& if_match);
  const std::string& address() const { return address_; }  // HOST:PORT

 private:
  AdminClient(const AdminTarget& target, crypto::Secret token, const base::Clock& clock);
  absl::StatusOr<AdminResponse> send(const std::string& method, const std::string& path,
                                     http::Headers headers, std::string body);

  const base::Clock& clock_;
  const std::string address_;
  crypto::Secret token_;
  std::unique_ptr<http::Client> client_;
};

// Opens a client for the result of find_admin(), using the system clock.
absl::StatusOr<AdminClient> connect(const AdminOptions& options);

}  // namespace bookstore::cli
