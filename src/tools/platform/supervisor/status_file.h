#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// The contents of STATE/status.json, which is rewritten on every service state change and read by
// the `status` command.
struct PlatformStatus {
  pid_t supervisor = -1;
  std::vector<ServiceView> services;
  std::vector<std::string> allowed_origins;  // from --allow-origin
  std::vector<std::string> trusted_proxies;  // from --trusted-proxy; excludes loopback
};

absl::Status write_status_file(const std::filesystem::path& path, const PlatformStatus& status);
absl::StatusOr<PlatformStatus> read_status_file(const std::filesystem::path& path);
// Returns the service's process ID from the file, or -1 if it is not running or the file is
// unreadable.
pid_t pid_in_status_file(const std::filesystem::path& path, std::string_view service);

}  // namespace bookstore::platform
