#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/state/state_dir.h"

namespace bookstore::platform {

// The addresses and settings of one platform (the processes that `./bookstore up` runs). `up`
// writes them to endpoints.json in the state folder, where the other commands and external programs
// read them.
struct Endpoints {
  uint16_t http_port = 0;  // of the first orchestrator (HTTP API server); others follow
  std::string listen_host = "localhost";  // of the orchestrators: an IP address or "localhost"
  int orchestrators = 1;
  std::string database;               // libpq URL
  bool database_is_external = false;  // true: the platform does not run the database
  std::string key_file;               // path of the orchestrators' platform key
  std::string admin_token_file;       // read by the commands
  std::string certificates;           // certificate folder; empty: no TLS
  std::string sockets;                // folder of the gRPC sockets; empty: TCP
  std::string failure_policy;         // file of deadlines and breaker settings; empty: the default
  std::string precision = "fp32";     // of the embedding model; imports use the same
  std::string multilingual_model;     // folder of the second embedding model; empty: none
  std::map<std::string, uint16_t> grpc;        // gRPC port by service; metrics are at port + 1000
  std::vector<uint16_t> orchestrator_metrics;  // loopback port by instance; empty: HTTP port + 1000
  // The result of ensure_service_roles(); not stored in this file. If empty, services use
  // `database`.
  std::map<std::string, std::string> service_databases;

  // Returns the number of order executors.
  int executors() const;
  // Returns the number of instances each of verification and fraud detection.
  int checkers() const;
  // Returns the addresses of all instances of a service, in order: "127.0.0.1:7101,127.0.0.1:7111".
  std::string grpc_addresses(const std::string& service) const;
  // Returns an address such as "127.0.0.1:7101". CHECK-fails for an unknown service.
  std::string grpc_address(const std::string& service) const;
  // Returns where the service accepts gRPC connections: "unix:PATH", or else grpc_address().
  std::string grpc_target(const std::string& service) const;
  std::string metrics_address(const std::string& service) const;
  // Returns `failure_policy`, or the path of data/failure_policy.json if it is empty.
  std::string failure_policy_file() const;
  // Returns the IP address at which local commands reach the orchestrators.
  std::string http_host() const;
  // These take the 1-based index of an orchestrator, and CHECK-fail if it is out of range.
  uint16_t http_port_of(int instance) const;
  std::string http_address(int instance) const;
  std::string http_url(int instance = 1) const;
  std::string http_listen_address(int instance) const;
  uint16_t orchestrator_metrics_port(int instance = 1) const;
  std::string orchestrator_metrics_address(int instance = 1) const;

  friend bool operator==(const Endpoints&, const Endpoints&) = default;

 private:
  int instances_of(std::string_view service) const;
};

// Writes the file with mode 0600, because it may contain the password of an external database.
absl::Status write_endpoints(const std::filesystem::path& path, const Endpoints& endpoints);
// Returns DataLoss for a damaged file.
absl::StatusOr<Endpoints> read_endpoints(const std::filesystem::path& path);

// Returns FailedPrecondition if a program with other schema files wrote the folder's
// endpoints.json. Accepts a missing or damaged file, which `up` writes again. Changes nothing.
absl::Status check_folder_schema(const StateDir& state);
// Returns the endpoints of the platform running in `state`, or FailedPrecondition if none is
// running. If the folder does not exist, the message ends with `alternative`.
absl::StatusOr<Endpoints> running_endpoints(
    const StateDir& state,
    std::string_view alternative = "pass its --url, --database or --members (see --help)");

}  // namespace bookstore::platform
