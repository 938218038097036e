#include "base/concurrency/liveness.h"

#include <mutex>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace bookstore::base {
namespace {

struct LivenessRegistry {
  std::mutex mutex;
  std::vector<const LivenessCheck::Callback*> callbacks;
};

LivenessRegistry& liveness_registry() {
  static auto* const registry = new LivenessRegistry;  // Outlives static checks.
  return *registry;
}

}  // namespace

std::string liveness_failure(SteadyMs now_ms) {
  const std::lock_guard lock(liveness_registry().mutex);
  for (const auto* callback : liveness_registry().callbacks) {
    if (std::string reason = (*callback)(now_ms); !reason.empty()) return reason;
  }
  return "";
}

LivenessCheck::LivenessCheck(Callback callback) : callback_(std::move(callback)) {
  const std::lock_guard lock(liveness_registry().mutex);
  liveness_registry().callbacks.push_back(&callback_);
}

LivenessCheck::~LivenessCheck() {
  const std::lock_guard lock(liveness_registry().mutex);
  std::erase(liveness_registry().callbacks, &callback_);
}

EventLoopWatch::EventLoopWatch(const char* name)
    : name_(name), check_([this](SteadyMs now_ms) { return failure(now_ms); }) {}

std::string EventLoopWatch::failure(SteadyMs now_ms) const {
  const DurationMs stalled_ms = now_ms - ran_ms_;
  if (stalled_ms < kStalledMs) return "";
  return absl::StrCat("the ", name_, " event loop has not run for ", stalled_ms / 1'000, " s");
}

}  // namespace bookstore::base
