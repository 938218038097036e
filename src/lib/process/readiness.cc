#include "process/readiness.h"

namespace bookstore::process {

void Readiness::set(const std::string& name, std::string reason) {
  const std::lock_guard lock(mutex_);
  for (auto& [told, current] : told_) {
    if (told == name) {
      current = std::move(reason);
      return;
    }
  }
  told_.emplace_back(name, std::move(reason));
}

void Readiness::ask(std::string name, std::function<base::Trouble()> trouble, bool required) {
  ask(std::move(name), std::move(trouble), [required] { return required; });
}

void Readiness::remark(std::string name, std::function<base::Trouble()> trouble) {
  ask(std::move(name), std::move(trouble), std::function<bool()>());
}

void Readiness::ask(std::string name, std::function<base::Trouble()> trouble,
                    std::function<bool()> required_now) {
  const std::lock_guard lock(mutex_);
  asked_.push_back({std::move(name), std::move(trouble), std::move(required_now)});
}

Readiness::Report Readiness::report() const {
  Report report;
  std::vector<Asked> asked;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, reason] : told_) report.checks.push_back({name, reason, true});
    asked = asked_;
  }
  // Runs the callbacks without the lock, because they may take their own locks.
  for (const Asked& check : asked) {
    base::Trouble trouble = check.trouble();
    const bool remark = check.required == nullptr;
    if (remark && trouble.none()) continue;
    report.checks.push_back({check.name, std::move(trouble), !remark && check.required(), remark});
  }
  for (const Check& check : report.checks) {
    if (check.required && !check.trouble.none()) report.ready = false;
  }
  return report;
}

}  // namespace bookstore::process
