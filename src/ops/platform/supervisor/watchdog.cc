#include "platform/supervisor/watchdog.h"

#include <utility>

#include "json/json.h"
#include "telemetry/log.h"

namespace bookstore::platform {
namespace {

// Returns why the service hangs, or "". The 503 of an overloaded listener has no `reason`.
std::string probe_liveness(http::Client& client, base::Deadline deadline) {
  const auto response = client.request("GET", "/healthz", {}, "", deadline);
  if (!response.ok()) return "/healthz does not respond";
  const json::Value body = json::parse(response->body).value_or(json::Value());
  const json::Value* const reason =
      body.is_object() ? body.get_object().if_contains("reason") : nullptr;
  return reason != nullptr && reason->is_string() ? std::string(reason->get_string()) : "";
}

}  // namespace

bool HangDetector::record(bool passed, base::SteadyMs now_ms) {
  if (passed) {
    started_ = true;
    last_failure_ms_.reset();
    failing_ms_ = 0;
    return false;
  }
  const base::DurationMs elapsed_ms =
      now_ms - std::exchange(last_failure_ms_, now_ms).value_or(now_ms);
  // After a longer time, the supervisor was suspended, and the service may have been too.
  if (elapsed_ms <= 2 * kProbeIntervalMs + kProbeTimeoutMs) failing_ms_ += elapsed_ms;
  if (failing_ms_ < (started_ ? kHangMs : kStartupMs)) return false;
  failing_ms_ = 0;  // A process in an uninterruptible system call outlives SIGKILL.
  return true;
}

Watchdog::Watchdog(Supervisor& supervisor, const std::map<std::string, uint16_t>& ports,
                   IsExempt is_exempt, const base::Clock& clock)
    : supervisor_(supervisor), is_exempt_(std::move(is_exempt)), clock_(clock) {
  for (const auto& [name, port] : ports) {
    Target& target = targets_.try_emplace(name, port, clock).first->second;
    target.pid = supervisor.service(name).pid;
    target.detector.record(true, clock.steady_ms());
    target.task.start({.thread_name = "watchdog"},
                      [this, service = name, &target](const std::stop_token&) {
                        check(service, target);
                        return HangDetector::kProbeIntervalMs;
                      });
  }
}

// Stops all tasks before any is joined, so that the timeouts of frozen services do not add up.
Watchdog::~Watchdog() {
  for (auto& [name, target] : targets_) target.task.request_stop();
}

void Watchdog::check(const std::string& service, Target& target) {
  const ServiceView view = supervisor_.service(service);
  if (view.state != ServiceState::kRunning) return;
  if (std::exchange(target.pid, view.pid) != view.pid) target.detector = {};
  const auto deadline = base::Deadline::after(clock_, HangDetector::kProbeTimeoutMs);
  const std::string reason = is_exempt_(service) ? "" : probe_liveness(target.client, deadline);
  if (!target.detector.record(reason.empty(), clock_.steady_ms())) return;
  if (!supervisor_.kill_hanging(service, view.pid, reason)) return;
  telemetry::log(telemetry::Level::kError, "hanging_service_killed",
                 {{"name", service}, {"reason", reason}});
}

}  // namespace bookstore::platform
