#include "postgres/outage_log.h"

#include "base/status.h"
#include "telemetry/log.h"

namespace bookstore::postgres {

void OutageLog::record(const std::string& key, const absl::Status& status, base::SteadyMs now_ms,
                       const std::string& channel) {
  const std::lock_guard lock(mutex_);
  const auto since = since_ms_.find(key);
  if (status.ok() == (since == since_ms_.end())) return;
  if (!status.ok()) {
    since_ms_[key] = now_ms;
    telemetry::log(telemetry::Level::kWarning, lost_event_,
                   {{"channel", channel}, {"error", base::describe(status)}});
    return;
  }
  telemetry::log(telemetry::Level::kInfo, recovered_event_,
                 {{"channel", channel}, {"down_ms", std::to_string(now_ms - since->second)}});
  since_ms_.erase(since);
}

}  // namespace bookstore::postgres
