#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "failure_policy/failure_policy.h"
#include "process/file_watch.h"
#include "process/options.h"
#include "process/readiness.h"
#include "telemetry/metrics.h"

namespace bookstore::process {

// Handles --failure-policy for Process. The failure policy holds the deadlines, retries and circuit
// breaker settings of calls to other services (failure_policy/failure_policy.h). This class
// activates, process-wide, the built-in policy or that of a file, which a background thread reloads
// when it changes. Not thread-safe.
class PolicyOptions {
 public:
  // Activates the policy. If the file is invalid, falls back to the
  // last valid copy (--failure-policy-copy); returns the file's error if there is none.
  absl::Status apply(const Options& options);
  // Reports an invalid policy file as a readiness warning and a gauge, so that operators can fix it
  // before it makes the next `./bookstore up` fail. Also exports the number of circuit breakers
  // whose mode an operator has overridden.
  static void add_monitoring(Readiness& readiness, telemetry::Registry& metrics);

 private:
  // Reloads the file. An invalid file leaves the active policy unchanged and is reported in the log
  // and by GET /admin/v1/policy.
  void reload();
  void activate(failure_policy::FailurePolicy policy);

  std::string file_;
  // Path of this process's copy of the last valid policy, so that it can restart while `file_` is
  // invalid.
  std::string copy_;
  std::optional<FileWatch> watch_;
};

}  // namespace bookstore::process
