#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "platform/fault_injection/fault_proxy.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// A fault that can be injected into a process of a platform started with `up --fault-injection`.
enum class Fault {
  kKill,    // SIGKILL; the supervisor restarts the process
  kFreeze,  // SIGSTOP until the fault is healed
  kCutOff,  // network partition from the other services; the database stays reachable
  kSlow,    // alternately paused for 200 ms and run for 50 ms
};
// Parameters of a kCutOff fault. The default blocks all traffic to and from all services.
struct Partition {
  std::vector<std::string> peers = {};  // affected peers; empty: all
  bool allow_inbound = false;           // traffic from the peers still arrives
  bool allow_outbound = false;          // traffic to the peers still arrives
  // The default blocks the traffic; a smaller value only delays it.
  base::DurationMs delay_ms = FaultProxy::kBlockedDelayMs;
};
std::string_view name_of(Fault fault);  // "kill", "freeze", "cut_off", "slow"
// Returns the fault with this name, or nullopt if there is none.
std::optional<Fault> fault_from_name(std::string_view name);

// Injects faults into supervised processes; used by the fault injection server and the chaos tests.
// kKill is instantaneous. Any other fault ends after kFaultDurationMs, on heal(), or when the
// injector is destroyed. PostgreSQL does not support kCutOff. Thread-safe.
class FaultInjector {
 public:
  static constexpr base::DurationMs kFaultDurationMs = 20'000;

  // All arguments must outlive the injector.
  FaultInjector(Supervisor& supervisor, FaultProxy& proxy, const base::Clock& clock);
  ~FaultInjector();
  FaultInjector(const FaultInjector&) = delete;
  FaultInjector& operator=(const FaultInjector&) = delete;

  // Injects `fault` into `process`; `partition` applies only to kCutOff. Returns NotFound for an
  // unknown process, and FailedPrecondition if it already has a fault, is not running or does not
  // support this fault. Error messages are suitable for display.
  absl::Status inject(const std::string& process, Fault fault, const Partition& partition = {});
  // Ends the active fault of `process`, if any.
  void heal(const std::string& process);

  struct ProcessView {
    ServiceView service;
    std::vector<Fault> supported_faults;
    std::optional<Fault> fault;         // the active fault, if any
    base::DurationMs remaining_ms = 0;  // until the active fault expires
  };
  // Returns every supervised process with its fault state.
  std::vector<ProcessView> processes() const;

 private:
  struct ActiveFault {
    Fault fault;
    base::SteadyMs expires_at_ms;
    base::SteadyMs next_toggle_ms = 0;  // kSlow: time of the next pause or resume
    bool paused = false;
    std::vector<FaultProxy::Link> delayed_links = {};  // kCutOff only
  };

  base::DurationMs step(base::SteadyMs now_ms);
  void revert(const std::string& process, const ActiveFault& active);

  Supervisor& supervisor_;
  FaultProxy& proxy_;
  const base::Clock& clock_;
  mutable std::mutex mutex_;  // guards active_faults_
  std::map<std::string, ActiveFault> active_faults_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::platform
