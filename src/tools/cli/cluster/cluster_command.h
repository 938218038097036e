#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "platform/state/install_paths.h"

namespace bookstore::cli {

// bookstorectl cluster …: the members of the order executor. Speaks to them directly, because it is
// needed when nothing else answers. Each gives the exit code (CtlExit).
struct ClusterOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::vector<std::string> members;    // HOST:PORT, elsewhere; empty: those of `state`
  std::filesystem::path certificates;  // for members elsewhere: ca.pem and operator.pem
  bool plaintext = false;              // these members have none
  bool as_json = false;
};

int cluster_status(const ClusterOptions& options);
// Only what is wrong, and what helps.
int cluster_why(const ClusterOptions& options);
int cluster_add(const ClusterOptions& options, uint64_t id, const std::string& address);
int cluster_remove(const ClusterOptions& options, uint64_t id);
int cluster_transfer(const ClusterOptions& options, uint64_t id);
// Takes `id` in, waits until it votes, and lets `old_id` go.
int cluster_replace(const ClusterOptions& options, uint64_t old_id, uint64_t id,
                    const std::string& address);
int cluster_configure(const ClusterOptions& options, std::optional<uint64_t> queue_capacity,
                      std::optional<uint32_t> executing_capacity);

}  // namespace bookstore::cli
