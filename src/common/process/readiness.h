#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/health_issue.h"

namespace bookstore::process {

// The named readiness checks of a process, served at /readyz. The process is ready if no required
// check reports an issue, and it does not hang (base/concurrency/liveness.h). Thread-safe.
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
  // Removes a check that set() has added.
  void remove(const std::string& name);
  // Adds a check that only local_report() runs, under the same rules as add_check().
  void add_local_check(std::string name, std::function<base::HealthIssue()> issue);
  // Adds a check whose callback runs on each report(), with no lock held. The callback must be
  // thread-safe and must not block, and the objects that it uses must outlive the last report. If
  // `required` is false, an issue is reported but the process stays ready (degraded).
  void add_check(std::string name, std::function<base::HealthIssue()> issue, bool required = true);
  // As above, for a dependency that is required only while `required_now` returns true.
  void add_check(std::string name, std::function<base::HealthIssue()> issue,
                 std::function<bool()> required_now);
  // Adds a varying number of checks, such as one per instance of a service.
  void add_checks(std::function<std::vector<Check>()> checks);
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
  // Runs the checks of set() and add_local_check(): whether this process can serve, regardless of
  // other services. Served at /readyz/local, for load balancers and rolling updates.
  Report local_report() const;

 private:
  struct CallbackCheck {
    std::string name;
    std::function<base::HealthIssue()> callback;
    std::function<bool()> required;
    bool is_warning = false;
    std::function<std::vector<Check>()> several = nullptr;  // if set, replaces the fields above
  };
  Report run(const std::vector<CallbackCheck>& selected) const;

  mutable std::mutex mutex_;  // guards the vectors
  std::vector<std::pair<std::string, std::string>> states_;
  std::vector<CallbackCheck> callbacks_, local_callbacks_;
};

}  // namespace bookstore::process
