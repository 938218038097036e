#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/health_issue.h"

namespace bookstore::process {

// Why this process cannot do its work now, dependency by dependency. Any thread.
class Readiness {
 public:
  struct Check {
    std::string name;
    base::Trouble trouble;  // none: ready
    bool required = true;
    bool remark = false;  // about the process itself: it names no dependency
  };
  // A state that is told: "" is ready.
  void set(const std::string& name, std::string reason);
  // A state that is asked at each report; `trouble` must not block. What it refers to must
  // outlive the last report. With `required` false a reason is shown but the process stays ready
  // (a degraded dependency).
  void ask(std::string name, std::function<base::Trouble()> trouble, bool required = true);
  // As above, of what is needed at some times and not at others.
  void ask(std::string name, std::function<base::Trouble()> trouble,
           std::function<bool()> required_now);
  // What somebody should know, though work goes on. In a report only while there is some.
  void remark(std::string name, std::function<base::Trouble()> trouble);

  struct Report {
    bool ready = true;
    std::vector<Check> checks;
  };
  Report report() const;

 private:
  struct Asked {
    std::string name;
    std::function<base::Trouble()> trouble;
    std::function<bool()> required;  // null: a remark
  };
  mutable std::mutex mutex_;  // guards both
  std::vector<std::pair<std::string, std::string>> told_;
  std::vector<Asked> asked_;
};

}  // namespace bookstore::process
