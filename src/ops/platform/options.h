#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/config/settings.h"
#include "platform/state/endpoints.h"
#include "platform/state/install_paths.h"

namespace bookstore::platform {

class FaultInjector;

// The --database value that selects the embedded PostgreSQL server.
inline constexpr char kPrivateDatabase[] = "private";

// The options of `./bookstore up`, which runs the platform: all processes and state of one
// installation. load_config() fills in the lasting ones (config/settings.h).
struct PlatformOptions {
  std::filesystem::path state = default_state_folder();
  uint16_t http_port = 8080;
  std::string listen_host = "localhost";  // of the HTTP API: an IP address or "localhost"
  int orchestrators = 1;                  // HTTP API servers, on consecutive ports from http_port
  int executors = 0;                      // Raft members; 0: as in the previous run, or 3 if none
  int checkers = 1;                       // instances each of verification and fraud detection
  std::string database;                   // URL; kPrivateDatabase or empty: the embedded server
  std::filesystem::path model;            // embedding model (a sentence-transformers folder)
  bool own_model = false;                 // `model` is user-supplied, not the pinned model
  std::string precision = "fp32";         // of the model's layers: fp32 or int8
  bool multilingual = false;              // also search with the multilingual model
  // The folder of that model. If it does not exist, the platform starts without the model.
  std::filesystem::path multilingual_model = project_root() / ".cache/model-multilingual";
  bool default_state = true;  // --state was not given, so try the default gRPC ports first
  bool tls = false;           // mutual TLS between processes, with the state folder's certificates
  std::string public_url;     // may be empty
  std::vector<std::string> allowed_origins;  // CORS origins besides the shop's own
  std::vector<std::string> trusted_proxies;  // whose X-Forwarded-For is trusted, besides loopback
  bool trust_loopback = true;                // as a proxy
  // File with the deadlines, circuit breaker settings and fallbacks of calls between services.
  std::filesystem::path failure_policy;  // empty: the default
  Settings settings;       // the lasting options that are set, including those of services
  SettingChanges changes;  // from the command line; stored once the platform has started
  pid_t owner = 0;         // the platform stops when this process exits; 0: no owner
  bool moved = false;      // a moved or copied state folder may use the original's database
  bool reset_key = false;  // bind the database to a new platform key
  bool restoring = false;  // started by `restore`, which handles the closed checkout itself
  bool fault_injection = false;
  // Required if `fault_injection` is set. Called once before the orchestrators start; starts the
  // fault injection server and returns the value for their --fault-server option. The caller must
  // shut the server down before Platform::stop().
  std::function<absl::StatusOr<std::string>(FaultInjector&, const Endpoints&)> start_fault_server;
};

}  // namespace bookstore::platform
