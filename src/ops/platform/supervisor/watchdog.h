#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/concurrency/periodic_task.h"
#include "http/client.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// Decides from the liveness probes of one process whether it hangs. The limits are those of the
// Helm chart's probes. Not thread-safe.
class HangDetector {
 public:
  static constexpr base::DurationMs kHangMs = 60'000;
  static constexpr base::DurationMs kStartupMs = 300'000;  // applies until a probe has passed
  static constexpr base::DurationMs kProbeTimeoutMs = 3'000;
  static constexpr base::DurationMs kProbeIntervalMs = 1'000;  // the pause between two probes

  // Records a probe that has just ended. Returns true if the process must be killed.
  bool record(bool passed, base::SteadyMs now_ms);

 private:
  bool started_ = false;
  std::optional<base::SteadyMs> last_failure_ms_;
  base::DurationMs failing_ms_ = 0;
};

// Probes /healthz of supervised services on one thread each, and has the supervisor restart those
// that hang. The destructor waits for the probes in flight.
class Watchdog {
 public:
  // Returns true while the service has an injected fault. Must be thread-safe.
  using IsExempt = std::function<bool(const std::string& service)>;

  // `ports` has the loopback port of /healthz for each service, all of which must have finished
  // their start-up. `supervisor` and `clock` must outlive this object.
  Watchdog(Supervisor& supervisor, const std::map<std::string, uint16_t>& ports, IsExempt is_exempt,
           const base::Clock& clock);
  ~Watchdog();

 private:
  struct Target {
    Target(uint16_t port, const base::Clock& clock) : client("127.0.0.1", port, clock) {}

    http::Client client;  // Its connection still works when the service has no descriptor left.
    pid_t pid = -1;
    HangDetector detector;
    base::PeriodicTask task;
  };

  void check(const std::string& service, Target& target);

  Supervisor& supervisor_;
  const IsExempt is_exempt_;
  const base::Clock& clock_;
  std::map<std::string, Target> targets_;
};

}  // namespace bookstore::platform
