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

// Where one platform's parts are reached: STATE/endpoints.json, for programs and for our commands.
struct Endpoints {
  uint16_t http_port = 0;  // of the first orchestrator; the others have the ports that follow
  int orchestrators = 1;
  std::string database;              // libpq URL
  bool database_is_outside = false;  // somebody else starts it
  std::string key_file;
  std::string admin_token_file;          // for operators: bookstorectl finds it here
  std::string certificates;              // their folder; empty: the processes speak plaintext
  std::string failure_policy;            // the operator's own file; empty: the project's
  std::string precision = "fp32";        // of the model that suggestions run: imports do as it does
  std::map<std::string, uint16_t> grpc;  // service → port; its metrics port is 1000 above
  std::vector<std::string> options;      // of this run: the next tells which it lacks

  // How many members the order executor has.
  int executors() const;
  // How many instances each of verification and fraud has.
  int checkers() const;
  // Of all instances of a service, in their order: "127.0.0.1:7101,127.0.0.1:7111".
  std::string grpc_addresses(const std::string& service) const;
  // "127.0.0.1:7101"; CHECKs that the service is known.
  std::string grpc_address(const std::string& service) const;
  std::string metrics_address(const std::string& service) const;
  std::string failure_policy_file() const;
  // Of an orchestrator, from 1.
  uint16_t http_port_of(int instance) const;
  std::string http_address(int instance) const;
  std::string http_url(int instance = 1) const;

  friend bool operator==(const Endpoints&, const Endpoints&) = default;

 private:
  int instances_of(std::string_view service) const;
};

// The file may hold a password of an outside database: for its owner alone.
absl::Status write_endpoints(const std::filesystem::path& path, const Endpoints& endpoints);
// Returns DataLoss for a damaged file and FailedPrecondition for an unsupported format.
absl::StatusOr<Endpoints> read_endpoints(const std::filesystem::path& path);
// The endpoints of the platform that runs in this folder; one sentence when none does.
absl::StatusOr<Endpoints> running_endpoints(const StateDir& state);

}  // namespace bookstore::platform
