#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "platform/state/install_paths.h"

namespace bookstore::cli {

// Options of the `bookstorectl cluster` commands, which manage the order executor's Raft cluster.
// They call the members directly over gRPC, so they work while the orchestrators (HTTP API servers)
// are down. Each command returns the exit code (CtlExit in cli/orders/orders_command.h):
// kCtlRejected if a change is rejected, and kCtlUnreachable if there is no leader or a wait times
// out.
struct ClusterOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::vector<std::string> members;    // HOST:PORT of remote members; if empty, read from `state`
  std::filesystem::path certificates;  // folder with ca.pem and operator.pem, for remote members
  bool plaintext = false;              // connect to remote members without TLS
  bool as_json = false;
};

// Selects TLS or plaintext for this process's gRPC calls. Returns an error if the certificates are
// invalid, or if `options.members` has a remote host and neither was specified.
absl::Status choose_transport(const ClusterOptions& options);

// Prints each member's role and log position, the order counts and any problems.
int cluster_status(const ClusterOptions& options);
// Prints only the current problems and their remedies. Returns kCtlSuccess only if every check ran
// and passed, and kCtlIncomplete if those that ran have passed.
int cluster_diagnose(const ClusterOptions& options);
// Adds member `id`, which must already be running at `address` (HOST:PORT), and waits up to 5
// minutes until it is a voter. After a timeout it remains a member and continues to catch up.
int cluster_add(const ClusterOptions& options, uint64_t id, const std::string& address);
// Removes the member from the cluster; does not stop its process.
int cluster_remove(const ClusterOptions& options, uint64_t id);
// Transfers leadership to member `id` and waits up to 10 s until it is the leader.
int cluster_transfer(const ClusterOptions& options, uint64_t id);
// Adds member `id` as cluster_add() does and, only if that succeeds, removes `old_id`.
int cluster_replace(const ClusterOptions& options, uint64_t old_id, uint64_t id,
                    const std::string& address);
// Sets the maximum numbers of queued and of concurrently executing orders, and prints the resulting
// settings. A nullopt leaves that setting unchanged.
int cluster_configure(const ClusterOptions& options, std::optional<uint64_t> queue_capacity,
                      std::optional<uint32_t> executing_capacity);

}  // namespace bookstore::cli
