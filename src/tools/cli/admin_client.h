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

// Where a platform answers its operators: named, or found in the folder of one that runs here.
struct AdminTarget {
  platform::Address address;
  std::filesystem::path token_file;
};
struct AdminOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::string url;                   // http://HOST:PORT; empty: as `state` says
  std::filesystem::path token_file;  // empty: as `state` says
};
// Every orchestrator of a platform that runs here, or the one that is named. One sentence when
// there is none.
absl::StatusOr<std::vector<AdminTarget>> find_admins(const AdminOptions& options);
// Within a second, where a request to one that hangs takes ten.
bool answers(const AdminTarget& target, const base::Clock& clock);
// The first of them that answers, as any knows every order; where none does, the first.
absl::StatusOr<AdminTarget> find_admin(const AdminOptions& options, const base::Clock& clock);

// An answer of /admin; problems are answers, too.
struct AdminReply {
  int status = 0;
  std::string etag;
  json::Value body;
  bool ok() const { return status >= 200 && status < 300; }
};

// Speaks to one platform as its operator. One thread.
class AdminClient {
 public:
  static absl::StatusOr<AdminClient> open(const AdminTarget& target, const base::Clock& clock);

  // `path` after /admin/v1. Unavailable and DeadlineExceeded: nobody answered.
  absl::StatusOr<AdminReply> get(const std::string& path);
  // `if_match` may be empty.
  absl::StatusOr<AdminReply> post(const std::string& path, const json::Object& body,
                                  const std::string& if_match);
  const std::string& where() const { return where_; }  // HOST:PORT

 private:
  AdminClient(const AdminTarget& target, crypto::Secret token, const base::Clock& clock);
  absl::StatusOr<AdminReply> send(const std::string& method, const std::string& path,
                                  http::Headers headers, std::string body);

  const base::Clock& clock_;
  const std::string where_;
  crypto::Secret token_;
  std::unique_ptr<http::Client> client_;
};

// To the one that find_admin() finds, by the system's clock.
absl::StatusOr<AdminClient> connect(const AdminOptions& options);

}  // namespace bookstore::cli
