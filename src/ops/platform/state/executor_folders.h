#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "platform/state/state_dir.h"

namespace bookstore::platform {

// A data directory in a state folder that an order executor has used.
struct ExecutorFolder {
  std::filesystem::path path;
  std::string cluster_id;  // empty if the directory records none
  bool has_log = false;    // false if the member has never received a log
  bool replaced = false;   // `restore` has moved it aside
};

// Returns the directories sorted by path, without those of removed members.
std::vector<ExecutorFolder> find_executor_folders(const StateDir& state);

// Returns FailedPrecondition, starting with `problem`, if the state folder has an executor log.
// Call it before creating a database or a key: a new shop would charge earlier checkouts again.
absl::Status check_no_executor_logs(const StateDir& state, const std::string& problem);

}  // namespace bookstore::platform
