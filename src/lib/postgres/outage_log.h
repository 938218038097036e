#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/clock.h"

namespace bookstore::postgres {

// Since when this process does not reach something. It outlives pools and sessions: those that find
// out together, or come one after the other, have one outage. Any thread.
class OutageLog {
 public:
  // The events' names, which are literals.
  OutageLog(std::string_view lost, std::string_view back) : lost_(lost), back_(back) {}

  // How the last try ended: a line when an outage begins, and one when it ends, with how long it
  // was. `key` is not told, `channel` is where there is one.
  void note(const std::string& key, const absl::Status& status, base::SteadyMs now_ms,
            const std::string& channel = "");

 private:
  const std::string_view lost_;
  const std::string_view back_;
  std::mutex mutex_;  // guards since_ms_
  std::map<std::string, base::SteadyMs> since_ms_;
};

}  // namespace bookstore::postgres
