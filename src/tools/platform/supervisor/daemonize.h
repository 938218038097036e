#pragma once

#include <filesystem>

#include "absl/status/statusor.h"
#include "platform/os/fd.h"
#include "platform/supervisor/signals.h"

namespace bookstore::platform {

// Implements `up --detach`. The parent process stays in the foreground until the child, which runs
// in a new session, is ready or has failed.
class Daemon {
 public:
  // Forks, so it must be called before any thread starts. Returns only in the child. The parent
  // forwards a stop signal as SIGTERM, and exits with 0 after report_ready() or with a non-zero
  // code if the child exits first.
  static absl::StatusOr<Daemon> daemonize(StopSignal& stop);

  // Redirects stdout and stderr to `log` and lets the parent exit.
  void report_ready(const std::filesystem::path& log);

 private:
  explicit Daemon(Fd report) : report_(std::move(report)) {}
  Fd report_;
};

}  // namespace bookstore::platform
