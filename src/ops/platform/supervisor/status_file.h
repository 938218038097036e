#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// The contents of status.json in the state folder, which the supervisor's process rewrites on every
// service state change and `./bookstore status` reads.
struct PlatformStatus {
  pid_t supervisor = -1;
  std::vector<ServiceView> services;
  std::vector<std::string> allowed_origins;  // from --allow-origin
  std::vector<std::string> trusted_proxies;  // from --trusted-proxy; excludes loopback
};

// Does not fsync, so the file may be stale after a power failure.
absl::Status write_status_file(const std::filesystem::path& path, const PlatformStatus& status);
// Returns an error if the file is missing, unreadable or damaged.
absl::StatusOr<PlatformStatus> read_status_file(const std::filesystem::path& path);
// Returns the service's process ID from the file, or -1 if it is not running or the file is
// unreadable.
pid_t pid_in_status_file(const std::filesystem::path& path, std::string_view service);

// The supervisor's heartbeat is the modification time of this empty file, which can be updated even
// on a full disk. It is in the log folder, where the orchestrator reads it for a metric.
std::filesystem::path heartbeat_file(const StateDir& state);
// Sets the heartbeat to `time_ms`, creating the file if necessary.
absl::Status write_heartbeat(const StateDir& state, base::WallMs time_ms);

inline constexpr base::DurationMs kHeartbeatStaleMs = 5'000;

// Returns a message for the operator if the folder's supervisor is running but its heartbeat is
// missing or older than kHeartbeatStaleMs. Returns "" otherwise, also if no supervisor is running.
std::string supervisor_issue(const StateDir& state, const base::Clock& clock);

}  // namespace bookstore::platform
