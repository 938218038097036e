#include "process/readiness.h"

namespace bookstore::process {

void Readiness::set(const std::string& name, std::string reason) {
  const std::lock_guard lock(mutex_);
  for (auto& [state_name, current] : states_) {
    if (state_name == name) {
      current = std::move(reason);
      return;
    }
  }
  states_.emplace_back(name, std::move(reason));
}

void Readiness::add_check(std::string name, std::function<base::HealthIssue()> issue,
                          bool required) {
  add_check(std::move(name), std::move(issue), [required] { return required; });
}

void Readiness::add_warning(std::string name, std::function<base::HealthIssue()> issue) {
  const std::lock_guard lock(mutex_);
  callbacks_.push_back({std::move(name), std::move(issue), [] { return false; }, true});
}

void Readiness::add_required_warning(std::string name, std::function<base::HealthIssue()> issue) {
  const std::lock_guard lock(mutex_);
  callbacks_.push_back({std::move(name), std::move(issue), [] { return true; }, true});
}

void Readiness::add_check(std::string name, std::function<base::HealthIssue()> issue,
                          std::function<bool()> required_now) {
  const std::lock_guard lock(mutex_);
  callbacks_.push_back({std::move(name), std::move(issue), std::move(required_now)});
}

Readiness::Report Readiness::report() const {
  Report report;
  std::vector<CallbackCheck> callbacks;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, reason] : states_) report.checks.push_back({name, reason, true});
    callbacks = callbacks_;
  }
  // Runs the callbacks without the lock, because they may take their own locks.
  for (const CallbackCheck& check : callbacks) {
    base::HealthIssue issue = check.callback();
    if (check.is_warning && issue.empty()) continue;
    report.checks.push_back({check.name, std::move(issue), check.required(), check.is_warning});
  }
  for (const Check& check : report.checks) {
    if (check.required && !check.issue.empty()) report.ready = false;
  }
  return report;
}

}  // namespace bookstore::process
