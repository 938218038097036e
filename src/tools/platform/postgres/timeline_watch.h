#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "postgres/connection.h"

namespace bookstore::platform {

// Keeps the newest timeline of an outside database in the state folder. Each promotion begins one;
// a server on an older one is a former primary, and lacks what was sold since (ADR 47). Looks once
// a second, on a thread and a connection of its own, as promotions happen under a running shop.
class TimelineWatch {
 public:
  // FAILED_PRECONDITION when `conninfo` leads to a former primary. A server that will not tell its
  // timeline, as some hosted ones, is believed. `clock` outlives the watch.
  static absl::StatusOr<std::unique_ptr<TimelineWatch>> start(std::string conninfo,
                                                              std::filesystem::path folder,
                                                              const base::Clock& clock,
                                                              base::Deadline deadline);
  // Looks a last time.
  ~TimelineWatch();

 private:
  TimelineWatch(std::string conninfo, std::filesystem::path folder, const base::Clock& clock);
  absl::Status look(base::Deadline deadline);
  void poll();

  const std::string conninfo_;
  const std::filesystem::path folder_;
  const base::Clock& clock_;
  std::unique_ptr<postgres::Connection> connection_;  // of the thread, once that runs
  bool started_ = false;
  base::PeriodicTask task_;
};

}  // namespace bookstore::platform
