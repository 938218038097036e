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

// What a process does about others that fail (resilience::PolicyInForce): the built-in policy, or a
// file's, which is read again when it changes.
class PolicyOptions {
 public:
  void declare(Options& options);
  // After parse(): makes the policy the process's. One sentence when the file is no good and there
  // is no copy of a good one.
  absl::Status settle();
  // A file that is refused keeps the shop from its next start: somebody must hear of it before.
  static void report_to(Readiness& readiness, telemetry::Registry& metrics);

 private:
  // A bad file leaves the old policy in force, and the log and GET /admin/v1/policy say so.
  void read_again();
  void take(resilience::FailurePolicy policy);

  std::string file_;
  std::string copy_;  // this process's own: a slip in the file must not keep it from a restart
  std::optional<FileWatch> watch_;
};

}  // namespace bookstore::process
