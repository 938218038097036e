#pragma once

#include <functional>
#include <mutex>
#include <string>

#include "absl/status/status.h"
#include "base/concurrency/periodic_task.h"
#include "base/health_issue.h"

namespace bookstore::process {

// Reloads a key file twice per second, so that keys can be replaced without a restart. Unlike
// FileWatch, it keeps no copy of the contents and notices a corrected owner or mode. Thread-safe.
class KeyWatch {
 public:
  // Calls `reload` once before returning, and then on its own thread. After an error, `reload` must
  // leave the previous key in use.
  explicit KeyWatch(std::function<absl::Status()> reload);

  // Returns the error of the last reload, for a readiness warning.
  base::HealthIssue issue() const;

 private:
  void record(const absl::Status& status);

  mutable std::mutex mutex_;  // Guards error_.
  std::string error_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::process
