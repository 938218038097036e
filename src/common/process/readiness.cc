#include "process/readiness.h"

#include "base/concurrency/liveness.h"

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

void Readiness::remove(const std::string& name) {
  const std::lock_guard lock(mutex_);
  std::erase_if(states_, [&](const auto& state) { return state.first == name; });
}

void Readiness::add_local_check(std::string name, std::function<base::HealthIssue()> issue) {
  const std::lock_guard lock(mutex_);
  local_callbacks_.push_back({std::move(name), std::move(issue), [] { return true; }});
}

void Readiness::add_check(std::string name, std::function<base::HealthIssue()> issue,
                          bool required) {
  add_check(std::move(name), std::move(issue), [required] { return required; });
}

void Readiness::add_checks(std::function<std::vector<Check>()> checks) {
  const std::lock_guard lock(mutex_);
  callbacks_.push_back({.several = std::move(checks)});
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
  return run(callbacks_);
}

Readiness::Report Readiness::local_report() const {
  return run(local_callbacks_);
}

Readiness::Report Readiness::run(const std::vector<CallbackCheck>& selected) const {
  Report report;
  std::vector<CallbackCheck> callbacks;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, reason] : states_) report.checks.push_back({name, reason, true});
    callbacks = selected;
  }
  if (std::string reason = base::liveness_failure(); !reason.empty())
    report.checks.push_back({"liveness", {"unresponsive", std::move(reason)}});
  // Runs the callbacks without the lock, because they may take their own locks.
  for (const CallbackCheck& check : callbacks) {
    if (check.several) {
      for (Check& one : check.several()) report.checks.push_back(std::move(one));
      continue;
    }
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
