#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "postgres/connection.h"

namespace bookstore::platform {

// Records the newest timeline of an external database in the state folder. Each promotion starts a
// new timeline, so a server on an older one is a former primary and lacks the later orders (ADR
// 47). Polls once per second on its own thread and connection, because a promotion can happen while
// the platform is running.
class TimelineWatch {
 public:
  // Checks the timeline and starts polling. Returns FailedPrecondition if `conninfo` connects to a
  // former primary. A server that does not expose its timeline, as with some hosted services, is
  // accepted without polling. `clock` must outlive the watch.
  static absl::StatusOr<std::unique_ptr<TimelineWatch>> start(std::string conninfo,
                                                              std::filesystem::path folder,
                                                              const base::Clock& clock,
                                                              base::Deadline deadline);
  // Polls one last time.
  ~TimelineWatch();

 private:
  TimelineWatch(std::string conninfo, std::filesystem::path folder, const base::Clock& clock);
  absl::Status check_timeline(base::Deadline deadline);
  void poll();

  const std::string conninfo_;
  const std::filesystem::path folder_;
  const base::Clock& clock_;
  std::unique_ptr<postgres::Connection> connection_;  // used only by the task while it runs
  bool started_ = false;
  base::PeriodicTask task_;
};

}  // namespace bookstore::platform
