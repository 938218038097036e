#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// STATE/status.json: what the supervisor knows of its services, written at every change.
struct PlatformStatus {
  pid_t supervisor = -1;
  std::vector<ServiceView> services;
  std::vector<std::string> allowed_origins;  // whose pages may order: --allow-origin
  std::vector<std::string> trusted_proxies;  // beside this machine's own: --trusted-proxy
};

absl::Status write_status_file(const std::filesystem::path& path, const PlatformStatus& status);
absl::StatusOr<PlatformStatus> read_status_file(const std::filesystem::path& path);
// Of the service as that file has it. -1: it does not run, or there is no such file.
pid_t pid_in_status_file(const std::filesystem::path& path, std::string_view service);

}  // namespace bookstore::platform
