#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/health_issue.h"

namespace bookstore::process {

// The named readiness checks of a process, served at /readyz. The process is ready if no required
// check reports an issue. Thread-safe.
class Readiness {
 public:
  struct Check {
    std::string name;
    base::HealthIssue issue;  // empty if the check passes
    bool required = true;
    bool is_warning = false;  // a warning about the process itself, not about a dependency
  };
  // Sets the state of the required check `name`. An empty `reason` means ready.
  void set(const std::string& name, std::string reason);
  // Adds a check whose callback runs on each report(), with no lock held. The callback must be
  // thread-safe and must not block, and the objects that it uses must outlive the last report. If
  // `required` is false, an issue is reported but the process stays ready (degraded).
  void add_check(std::string name, std::function<base::HealthIssue()> issue, bool required = true);
  // As above, for a dependency that is required only while `required_now` returns true.
  void add_check(std::string name, std::function<base::HealthIssue()> issue,
                 std::function<bool()> required_now);
  // Adds a warning. It never affects readiness and is reported only while there is an issue.
  void add_warning(std::string name, std::function<base::HealthIssue()> issue);
  // Like add_warning(), but the process is not ready while there is an issue.
  void add_required_warning(std::string name, std::function<base::HealthIssue()> issue);

  struct Report {
    bool ready = true;
    std::vector<Check> checks;
  };
  // Runs all checks on the calling thread.
  Report report() const;

 private:
  struct CallbackCheck {
    std::string name;
    std::function<base::HealthIssue()> callback;
    std::function<bool()> required;
    bool is_warning = false;
  };
  mutable std::mutex mutex_;  // guards both vectors
  std::vector<std::pair<std::string, std::string>> states_;
  std::vector<CallbackCheck> callbacks_;
};

}  // namespace bookstore::process
