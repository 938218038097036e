#include "orders/routes/settings_watch.h"

#include <utility>

#include "base/status.h"
#include "selling/settings/settings_file.h"
#include "telemetry/log.h"

namespace bookstore::order_routes {

absl::StatusOr<std::unique_ptr<SettingsWatch>> SettingsWatch::start(
    std::filesystem::path file, selling::PaymentProvider provider, const base::Clock& clock) {
  std::unique_ptr<SettingsWatch> self(new SettingsWatch(std::move(file), provider, clock));
  BOOKSTORE_RETURN_IF_ERROR(self->load());
  if (SettingsWatch* const watch = self.get(); !watch->file_.empty())
    watch->watch_.emplace([watch] { return watch->files_; }, [watch] { watch->reload(); });
  return self;
}

absl::Status SettingsWatch::load() {
  files_.clear();
  const auto read = [this](const std::filesystem::path& file) {
    return selling::read_owner_file(files_.emplace_back(file));
  };
  BOOKSTORE_ASSIGN_OR_RETURN(selling::Settings settings,
                             selling::read_settings(file_, provider_, clock_.wall_ms(), read));
  settings_.use(std::move(settings));
  return absl::OkStatus();
}

void SettingsWatch::reload() {
  const std::string reason = base::str(load().message());
  const std::lock_guard lock(mutex_);
  if (reason.empty()) {
    telemetry::log(telemetry::Level::kInfo, "shop_settings_loaded", {});
  } else if (reason != error_) {
    telemetry::log(telemetry::Level::kError, "shop_settings_rejected", {{"reason", reason}});
  }
  error_ = reason;
}

std::string SettingsWatch::error() const {
  const std::lock_guard lock(mutex_);
  return error_;
}

void SettingsWatch::add_monitoring(process::Readiness& readiness,
                                   telemetry::Registry& metrics) const {
  readiness.add_warning("shop settings", [this] {
    const std::string reason = error();
    return reason.empty() ? reason
                          : reason +
                                "; the last valid settings stay active, but an orchestrator cannot "
                                "start until this is corrected";
  });
  metrics.export_gauge("bookstore_shop_settings_invalid",
                       "1 if the shop settings or a legal page are invalid, else 0.", {},
                       [this] { return error().empty() ? 0.0 : 1.0; });
}

}  // namespace bookstore::order_routes
