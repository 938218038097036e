#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "platform/supervisor/log_collector.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::platform {

inline constexpr base::DurationMs kRestartDelayMinMs = 100;
inline constexpr base::DurationMs kRestartDelayMaxMs = 10'000;
inline constexpr base::DurationMs kStableAfterMs = 30'000;
inline constexpr base::DurationMs kHeartbeatIntervalMs = 1'000;

// Returns the delay before restarting a service that exited after `ran_ms`, and updates `failures`,
// its count of consecutive exits. A run of at least kStableAfterMs resets the count. The delay
// starts at kRestartDelayMinMs and doubles up to `max_ms`, less up to 50% jitter so that services
// do not restart together.
base::DurationMs next_restart_delay_ms(int64_t& failures, base::DurationMs ran_ms,
                                       base::DurationMs max_ms, base::Random& random);

// Describes how the supervisor starts, restarts and stops one service.
struct ServiceSpec {
  std::string name;
  SubprocessSpec child;
  int stop_signal = SIGTERM;
  base::DurationMs stop_grace_ms = 12'000;  // time until escalation_signal is sent
  int escalation_signal = SIGKILL;
  // Called before every start, and polled every 20 ms until it returns true; used to wait for
  // processes of a previous run. If unset, the service starts immediately. It runs on the
  // supervisor's thread with its lock held, so it must not block or call the Supervisor.
  std::function<bool()> can_start;
  base::DurationMs restart_delay_max_ms = kRestartDelayMaxMs;
};

// kWaiting: a start or restart is pending. kRunning: the process exists, but need not be ready.
// kStopping and kStopped follow a requested stop.
enum class ServiceState { kWaiting, kRunning, kStopping, kStopped };
std::string_view name_of(ServiceState state);

// A snapshot of one service's state.
struct ServiceView {
  std::string name;
  ServiceState state = ServiceState::kWaiting;
  pid_t pid = -1;             // -1 if there is no process
  int unexpected_exits = 0;   // exits and failed starts, excluding requested stops
  std::string last_exit;      // description of the latest unexpected exit
  std::string last_error;     // the log line that explains that exit; may be empty
  base::WallMs since_ms = 0;  // time of the last state change
};

// Returns the view's latest unexpected exit and its log line, as in "(exit code 1): wrong key".
std::string exit_summary(const ServiceView& view);

// Starts and stops processes, restarts them with backoff when they exit, and passes their output to
// the LogCollector. A single internal thread forks all children, so their parent-death signal fires
// exactly when the supervisor ends. The constructor's arguments must outlive it. Thread-safe.
class Supervisor {
 public:
  Supervisor(LogCollector& logs, const base::Clock& clock, base::Random& random);
  // Kills all running processes with SIGKILL and waits for them to exit.
  ~Supervisor();
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  // Sets a listener, which is called after state changes on the supervisor's thread with the lock
  // held, so it must not block or call the Supervisor. Call on_change() before start().
  void on_change(std::function<void(const std::vector<ServiceView>&)> listener);

  // Adds a service and starts it asynchronously. CHECK-fails on a duplicate name. The methods below
  // that take a name throw std::out_of_range unless it was passed to start().
  void start(ServiceSpec spec);
  std::vector<ServiceView> services() const;
  ServiceView service(const std::string& name) const;
  // Returns when the supervisor's thread last ran. It runs at least every kHeartbeatIntervalMs.
  base::WallMs heartbeat_ms() const;
  // Blocks until `done` returns true for the service. Returns false if `deadline` passes first.
  // `done` runs with the lock held and must not call the Supervisor.
  bool wait(const std::string& name, const std::function<bool(const ServiceView&)>& done,
            base::Deadline deadline) const;
  // Sends `signal` to the process and its descendants. Returns false if it is not running.
  bool signal(const std::string& name, int signal);
  // Kills the service, which is then restarted, and records `reason` as the cause. Returns false
  // if `pid` is no longer its process.
  bool kill_hanging(const std::string& name, pid_t pid, const std::string& reason);
  // Sends each service its stop signal and blocks until all have exited. Escalates to
  // `escalation_signal` after the grace period, and to SIGKILL 5 s later.
  void stop(const std::vector<std::string>& names);

 private:
  struct Service {
    ServiceSpec spec;
    ServiceState state = ServiceState::kWaiting;
    std::optional<Subprocess> child;
    int64_t failures = 0;  // See next_restart_delay_ms().
    bool should_run = true;
    base::SteadyMs start_at_ms = 0;                // while waiting
    base::SteadyMs started_at_ms = 0;              // while running
    std::optional<base::SteadyMs> escalate_at_ms;  // while stopping
    int escalations = 0;
    int unexpected_exits = 0;
    std::string last_exit, last_error;
    std::string kill_reason;  // from kill_hanging() until the exit
    base::WallMs since_ms = 0;
  };

  void run();
  bool finished() const;
  void start_due(base::SteadyMs now_ms);
  void start_now(Service& service);
  void escalate_due(base::SteadyMs now_ms);
  void request_stop(Service& service);
  int timeout_ms(base::SteadyMs now_ms) const;
  void wait_for_events(int timeout_ms);
  bool copy_output(Service& service);
  void reap(Service& service);
  void schedule_restart(Service& service, base::DurationMs ran_ms);
  void note(const Service& service, const std::string& line);
  void set_state(Service& service, ServiceState state);
  ServiceView view(const Service& service) const;
  std::vector<ServiceView> views() const;
  void wake();

  LogCollector& logs_;
  const base::Clock& clock_;
  base::Random& random_;
  Fd wake_;
  mutable std::mutex mutex_;  // guards the fields below except thread_; released while polling
  mutable std::condition_variable changed_;
  std::function<void(const std::vector<ServiceView>&)> listener_;
  std::map<std::string, Service> services_;  // entries are never removed
  base::WallMs heartbeat_ms_ = clock_.wall_ms();
  bool quit_ = false;
  bool dirty_ = false;  // a state has changed since the listener was last called
  std::thread thread_;
};

}  // namespace bookstore::platform
