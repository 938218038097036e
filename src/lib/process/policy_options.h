#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "process/file_watch.h"
#include "process/options.h"
#include "process/readiness.h"
#include "resilience/failure_policy.h"
#include "telemetry/metrics.h"

namespace bookstore::process {

// Handles --failure-policy for Process. Sets the active failure policy to the built-in one, or to
// that of a file, which is reloaded when it changes. Not thread-safe.
class PolicyOptions {
 public:
  void declare(Options& options);
  // Activates the policy. Call after Options::parse(). If the file is invalid, falls back to the
  // last valid copy; returns an error if there is none.
  absl::Status apply();
  // Reports an invalid policy file as a readiness warning and a gauge, so that operators can fix it
  // before it blocks the next `up`. Also exports the number of breaker overrides.
  static void add_monitoring(Readiness& readiness, telemetry::Registry& metrics);

 private:
  // Reloads the file. An invalid file leaves the active policy unchanged and is reported in the log
  // and by GET /admin/v1/policy.
  void reload();
  void activate(resilience::FailurePolicy policy);

  std::string file_;
  // Path of this process's copy of the last valid policy, so that it can restart while `file_` is
  // invalid.
  std::string copy_;
  std::optional<FileWatch> watch_;
};

}  // namespace bookstore::process
