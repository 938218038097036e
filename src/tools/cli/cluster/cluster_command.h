#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "platform/state/install_paths.h"

namespace bookstore::cli {

// Options of the `bookstorectl cluster` commands, which manage the order executor's Raft cluster.
// They call the members directly over gRPC, so they work while the orchestrators are down. Each
// command returns the exit code (CtlExit).
struct ClusterOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::vector<std::string> members;    // HOST:PORT of remote members; if empty, read from `state`
  std::filesystem::path certificates;  // folder with ca.pem and operator.pem, for remote members
  bool plaintext = false;              // connect to remote members without TLS
  bool as_json = false;
};

int cluster_status(const ClusterOptions& options);
// Prints only the current problems and their remedies.
int cluster_diagnose(const ClusterOptions& options);
// Adds the member and waits until it is a voter.
int cluster_add(const ClusterOptions& options, uint64_t id, const std::string& address);
int cluster_remove(const ClusterOptions& options, uint64_t id);
// Transfers leadership to member `id` and waits until it is the leader.
int cluster_transfer(const ClusterOptions& options, uint64_t id);
// Adds member `id`, waits until it is a voter, then removes `old_id`.
int cluster_replace(const ClusterOptions& options, uint64_t old_id, uint64_t id,
                    const std::string& address);
// Applies the capacities that are set and prints the resulting settings.
int cluster_configure(const ClusterOptions& options, std::optional<uint64_t> queue_capacity,
                      std::optional<uint32_t> executing_capacity);

}  // namespace bookstore::cli
