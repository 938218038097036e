#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "postgres/connection.h"

namespace bookstore::platform {

// Prevents the platform from starting on the former primary of an external PostgreSQL database,
// which lacks the later orders (docs/deployment.md). Each promotion of a standby starts a new WAL
// timeline, so this class records the newest one in the state folder and rejects a server on an
// older one. Polls once per second on its own thread and connection, because a promotion can happen
// while the platform is running. A poll only records a newer WAL timeline. If it finds an older
// one, it closes its connection and reports nothing; only start() rejects a server.
class TimelineWatch {
 public:
  // Checks the WAL timeline and starts polling. Returns FailedPrecondition if `conninfo` connects
  // to a former primary. A server that does not expose its WAL timeline, as with some hosted
  // services, is accepted without polling. `clock` must outlive the watch.
  static absl::StatusOr<std::unique_ptr<TimelineWatch>> start(std::string conninfo,
                                                              std::filesystem::path folder,
                                                              const base::Clock& clock,
                                                              base::Deadline deadline);
  // Stops the thread and polls one last time, with a 1 s timeout.
  ~TimelineWatch();

  // Deletes the timelines recorded in `folder`, so that start() accepts a restored server.
  static absl::Status reset(const std::filesystem::path& folder);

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
