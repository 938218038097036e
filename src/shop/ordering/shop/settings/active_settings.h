#pragma once

#include <memory>
#include <mutex>
#include <utility>

#include "shop/settings/settings.h"

namespace bookstore::shop {

// The settings that a process currently uses. A request calls current() once, so that a reload
// cannot change its prices halfway. Thread-safe.
class ActiveSettings {
 public:
  explicit ActiveSettings(Settings settings) { use(std::move(settings)); }

  std::shared_ptr<const Settings> current() const {
    const std::lock_guard lock(mutex_);
    return current_;
  }
  void use(Settings settings) {
    auto next = std::make_shared<const Settings>(std::move(settings));
    const std::lock_guard lock(mutex_);
    current_ = std::move(next);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const Settings> current_;
};

}  // namespace bookstore::shop
