#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/state/endpoints.h"
#include "platform/state/install_paths.h"

namespace bookstore::platform {

class FaultInjector;

// The --database value that selects the embedded PostgreSQL server.
inline constexpr char kPrivateDatabase[] = "private";

// The command-line options of `./bookstore up`, which runs the platform: all processes and state of
// one installation.
struct PlatformOptions {
  std::filesystem::path state = default_state_folder();
  uint16_t http_port = 8080;
  int orchestrators = 1;                 // HTTP API servers, on consecutive ports from http_port
  int executors = 0;                     // Raft members; 0: as in the previous run, or 3 if none
  int checkers = 1;                      // instances each of verification and fraud detection
  std::string database;                  // URL or kPrivateDatabase; empty: same as the previous run
  std::filesystem::path model;           // embedding model (a sentence-transformers folder)
  bool own_model = false;                // `model` is user-supplied, not the pinned model
  std::string precision = "fp32";        // of the model's layers: fp32 or int8
  std::filesystem::path previous_model;  // used until `model` has embedded all books; may be empty
  bool default_state = true;  // --state was not given, so try the default gRPC ports first
  bool tls = false;           // mutual TLS between processes, with the state folder's certificates
  std::vector<std::string> allowed_origins = {"*"};  // CORS origins
  std::vector<std::string> trusted_proxies;  // whose X-Forwarded-For is trusted, besides loopback
  // File with the deadlines, circuit breaker settings and fallbacks of calls between services.
  std::filesystem::path failure_policy;  // empty: same as the previous run
  pid_t owner = 0;                       // the platform stops when this process exits; 0: no owner
  bool moved = false;         // a moved or copied state folder may use the original's database
  bool reset_key = false;     // bind the database to a new platform key
  bool prepare_only = false;  // create the keys and migrate the database, but start no service
  bool fault_injection = false;
  // Required if `fault_injection` is set. Called once before the orchestrators start; starts the
  // fault injection server and returns the value for their --fault-server option. The caller must
  // shut the server down before Platform::stop().
  std::function<absl::StatusOr<std::string>(FaultInjector&, const Endpoints&)> start_fault_server;
};

// Returns the URL of the external PostgreSQL, or "" for the embedded one. Without --database, the
// choice of the previous run (`last`) applies: a plain `up` after a power failure must not attach a
// new database to executors that hold the orders of another.
std::string external_database_url(const PlatformOptions& options, const Endpoints& last);

// Returns the non-default options that do not carry over to the next run, in command-line form,
// such as "--checkers 2".
std::vector<std::string> non_persistent_options(const PlatformOptions& options);

// Returns the non-persistent options of the previous run that are not given now with any value.
std::vector<std::string> omitted_options(const PlatformOptions& options, const Endpoints& last);

}  // namespace bookstore::platform
