#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "process/file_watch.h"
#include "process/readiness.h"
#include "selling/payment_provider.h"
#include "selling/settings/settings.h"
#include "telemetry/metrics.h"

namespace bookstore::order_routes {

// Holds the shop settings, and reloads them when the file or a legal page changes. An invalid
// change leaves the active settings as they are. Thread-safe.
class SettingsWatch {
 public:
  // An empty `file` selects the example. Returns the errors of selling::read_settings(). `clock`
  // must outlive the result.
  static absl::StatusOr<std::unique_ptr<SettingsWatch>> start(std::filesystem::path file,
                                                              selling::PaymentProvider provider,
                                                              const base::Clock& clock);

  const selling::ActiveSettings& settings() const { return settings_; }
  // Returns why the files were rejected, or "" if they are in effect.
  std::string error() const;
  // Reports error() as a readiness warning and a gauge.
  void add_monitoring(process::Readiness& readiness, telemetry::Registry& metrics) const;

 private:
  SettingsWatch(std::filesystem::path file, selling::PaymentProvider provider,
                const base::Clock& clock)
      : file_(std::move(file)), provider_(provider), clock_(clock) {}
  absl::Status load();
  void reload();

  const std::filesystem::path file_;
  const selling::PaymentProvider provider_;
  const base::Clock& clock_;
  selling::ActiveSettings settings_{selling::Settings()};
  // The files that the last load() tried to read. After start(), only the watch's thread uses it.
  std::vector<std::filesystem::path> files_;
  mutable std::mutex mutex_;  // Guards error_.
  std::string error_;
  std::optional<process::FileWatch> watch_;
};

}  // namespace bookstore::order_routes
