#pragma once

#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "telemetry/throttle.h"

namespace bookstore::telemetry {

// Captures log lines in memory, instead of writing them to stderr, for the lifetime of the object.
// Only one instance may exist at a time. Thread-safe.
class CapturedLog {
 public:
  CapturedLog() {
    set_log_sink([this](const std::string& line) {
      const std::lock_guard lock(mutex_);
      lines_.push_back(line);
    });
  }
  ~CapturedLog() { set_log_sink(nullptr); }
  CapturedLog(const CapturedLog&) = delete;
  CapturedLog& operator=(const CapturedLog&) = delete;

  // Returns the captured lines of `event`, each starting at the event name, such as "pool_exhausted
  // pool=main".
  std::vector<std::string> lines_of(std::string_view event) const {
    const std::lock_guard lock(mutex_);
    std::vector<std::string> found;
    const std::string wanted = " event=" + std::string(event) + " ";
    for (const std::string& line : lines_) {
      const size_t position = (line + " ").find(wanted);
      if (position != std::string::npos)
        found.push_back(line.substr(position + std::string_view(" event=").size()));
    }
    return found;
  }

 private:
  mutable std::mutex mutex_;  // Guards lines_.
  std::vector<std::string> lines_;
};

}  // namespace bookstore::telemetry
