#include "process/key_watch.h"

#include <utility>

#include "base/status.h"
#include "telemetry/log.h"

namespace bookstore::process {
namespace {

constexpr base::DurationMs kKeyReloadMs = 500;

}  // namespace

KeyWatch::KeyWatch(std::function<absl::Status()> reload) {
  record(reload());
  task_.start({.initial_delay_ms = kKeyReloadMs},
              [this, reload = std::move(reload)](const std::stop_token&) {
                record(reload());
                return kKeyReloadMs;
              });
}

base::HealthIssue KeyWatch::issue() const {
  const std::lock_guard lock(mutex_);
  if (error_.empty()) return {};
  return error_ + "; the key in memory stays in use until the file is repaired";
}

void KeyWatch::record(const absl::Status& status) {
  const std::string error = base::str(status.message());
  const std::lock_guard lock(mutex_);
  if (std::exchange(error_, error) == error) return;
  if (status.ok()) {
    telemetry::log(telemetry::Level::kInfo, "key_file_usable", {});
  } else {
    telemetry::log(telemetry::Level::kWarning, "key_file_unusable", {{"error", error}});
  }
}

}  // namespace bookstore::process
