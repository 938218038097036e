#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/clock.h"

namespace bookstore::postgres {

// Logs the start and the end of a database outage once, however many pools or connections observe
// it. They share one instance per process. Thread-safe.
class OutageLog {
 public:
  // Takes the names of the two log events, which must be string literals.
  OutageLog(std::string_view lost_event, std::string_view recovered_event)
      : lost_event_(lost_event), recovered_event_(recovered_event) {}

  // Records the result of a connection attempt. Outages are tracked per `key`, such as a connection
  // string, which may contain a password and is never logged. Logs the first failure, and the first
  // success after it with the downtime. `channel` names a listener's LISTEN channels and is logged
  // if it is not empty.
  void record(const std::string& key, const absl::Status& status, base::SteadyMs now_ms,
              const std::string& channel = "");

 private:
  const std::string_view lost_event_;
  const std::string_view recovered_event_;
  std::mutex mutex_;  // Guards since_ms_.
  std::map<std::string, base::SteadyMs> since_ms_;
};

}  // namespace bookstore::postgres
