#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/admin_client.h"
#include "platform/state/endpoints.h"
#include "platform/state/install_paths.h"
#include "postgres/pool.h"

namespace bookstore::cli {

// The options that all commands share. An empty address or file is taken from the platform (the
// set of processes that `up` runs) in `state`.
struct ShopOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::string url;  // http[s]://HOST[:PORT][/PATH], without a trailing slash
  std::filesystem::path token_file;
  std::filesystem::path ca_file;       // if empty, the system's CAs are trusted
  bool allow_plain_http = false;       // for a `url` that is not on the loopback interface
  std::string database;                // libpq URL
  std::vector<std::string> members;    // HOST:PORT of executors
  std::string payment;                 // HOST:PORT
  std::filesystem::path certificates;  // folder with ca.pem and operator.pem, for remote services
  bool plaintext = false;              // connect to remote services without TLS
  bool as_json = false;
};

// The shop that a command operates on. It finds the admin API, the database and the services on
// first use. Errors have the exit code kExitUnavailable if the shop is stopped or unreachable, and
// kExitUsage if the options are incomplete. Not thread-safe.
class Shop : public ShopOptions {
 public:
  Shop() = default;
  explicit Shop(ShopOptions options) : ShopOptions(std::move(options)) {}

  // Returns the endpoints of the platform that runs in `state`. If that folder does not exist, the
  // error ends with `alternative`. Fails if `url` is set, because that may be another shop.
  absl::StatusOr<platform::Endpoints> local(
      std::string_view alternative = "pass its --url, --database or --members (see --help)") const;

  // Returns a client for `url`, or one for each orchestrator of the local platform.
  absl::StatusOr<std::vector<AdminClient>> orchestrators() const;
  // Returns the first of orchestrators() that responds, since each can serve every order, or the
  // first if none responds. The shop owns the client.
  absl::StatusOr<AdminClient*> admin();
  // These send a request with admin() and return body_of() its response.
  absl::StatusOr<json::Value> get(const std::string& path);
  absl::StatusOr<json::Value> post(const std::string& path, const json::Object& body = {});
  absl::StatusOr<json::Value> remove(const std::string& path);

  // Connects to the database and checks that it has this program's schema files. The shop owns the
  // pool, which has two connections.
  absl::StatusOr<postgres::Pool*> pool();
  // Returns the deadline for a database statement that starts now.
  base::Deadline deadline() const { return base::Deadline::after(clock_, 30'000); }

  // Selects TLS or plaintext for this process's gRPC calls. With `use_local`, also fills in
  // `database`, `members` and `payment` from local().
  absl::Status locate_services(bool use_local);

  // Prints `result` with --json, and otherwise `text`, as a line on stdout. Returns kExitSuccess.
  int print(const json::Value& result, const std::string& text) const;

 private:
  absl::StatusOr<std::vector<AdminTarget>> admin_targets() const;
  absl::Status choose_transport() const;

  const base::SystemClock clock_{};
  std::optional<AdminClient> admin_;
  std::unique_ptr<postgres::Pool> pool_;
};

// Prints `result` as one line on stdout. Returns kExitSuccess.
int print_json(const json::Value& result);

}  // namespace bookstore::cli
