#include "platform/supervisor/supervisor.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <chrono>

#include "base/backoff.h"
#include "base/check.h"
#include "base/status.h"
#include "platform/os/procfs.h"
#include "terminal/text.h"

namespace bookstore::platform {
namespace {

// Polling interval for ServiceSpec::can_start.
constexpr base::DurationMs kCanStartRetryMs = 20;
// Time between the escalation signal and SIGKILL.
constexpr base::DurationMs kKillGraceMs = 5'000;

}  // namespace

std::string_view name_of(ServiceState state) {
  switch (state) {
    case ServiceState::kWaiting:
      return "waiting";
    case ServiceState::kRunning:
      return "running";
    case ServiceState::kStopping:
      return "stopping";
    case ServiceState::kStopped:
      return "stopped";
  }
  return "";
}

std::string exit_summary(const ServiceView& view) {
  return "(" + view.last_exit + ")" + (view.last_error.empty() ? "" : ": " + view.last_error);
}

Supervisor::Supervisor(LogCollector& logs, const base::Clock& clock, base::Random& random)
    : logs_(logs), clock_(clock), random_(random), wake_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  BOOKSTORE_CHECK(wake_.open());
  thread_ = std::thread([this] { run(); });
}

Supervisor::~Supervisor() {
  {
    const std::lock_guard lock(mutex_);
    quit_ = true;
    for (auto& [name, service] : services_) {
      service.should_run = false;
      if (service.child.has_value())
        kill(service.child->pid, SIGKILL);
      else
        set_state(service, ServiceState::kStopped);
    }
  }
  wake();
  thread_.join();
}

void Supervisor::on_change(std::function<void(const std::vector<ServiceView>&)> listener) {
  const std::lock_guard lock(mutex_);
  listener_ = std::move(listener);
}

void Supervisor::start(ServiceSpec spec) {
  {
    const std::lock_guard lock(mutex_);
    auto [entry, added] = services_.try_emplace(spec.name);
    BOOKSTORE_CHECK(added, spec.name, " is started twice");
    entry->second.spec = std::move(spec);
    set_state(entry->second, ServiceState::kWaiting);
  }
  wake();
}

std::vector<ServiceView> Supervisor::services() const {
  const std::lock_guard lock(mutex_);
  return views();
}

ServiceView Supervisor::service(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  return view(services_.at(name));
}

base::WallMs Supervisor::heartbeat_ms() const {
  const std::lock_guard lock(mutex_);
  return heartbeat_ms_;
}

bool Supervisor::wait(const std::string& name, const std::function<bool(const ServiceView&)>& done,
                      base::Deadline deadline) const {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, std::chrono::milliseconds(deadline.remaining_ms(clock_)),
                           [&] { return done(view(services_.at(name))); });
}

bool Supervisor::signal(const std::string& name, int signal) {
  const std::lock_guard lock(mutex_);  // prevents reaping, so the ID cannot be reused
  const std::optional<Subprocess>& child = services_.at(name).child;
  if (!child.has_value()) return false;
  for (const pid_t pid : with_descendants(child->pid)) kill(pid, signal);
  return true;
}

bool Supervisor::kill_hanging(const std::string& name, pid_t pid, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  Service& service = services_.at(name);
  if (!service.child.has_value() || service.child->pid != pid) return false;
  service.kill_reason = "killed because it was hanging: " + reason;
  note(service, service.kill_reason);
  kill(pid, SIGKILL);
  return true;
}

void Supervisor::stop(const std::vector<std::string>& names) {
  std::unique_lock lock(mutex_);
  for (const std::string& name : names) request_stop(services_.at(name));
  lock.unlock();
  wake();
  lock.lock();
  // The wait is bounded, because escalate_due() eventually sends SIGKILL.
  changed_.wait(lock, [&] {
    return std::all_of(names.begin(), names.end(), [&](const std::string& name) {
      return services_.at(name).state == ServiceState::kStopped;
    });
  });
}

void Supervisor::request_stop(Service& service) {
  service.should_run = false;
  if (!service.child.has_value()) {
    set_state(service, ServiceState::kStopped);
  } else if (service.state != ServiceState::kStopping) {
    kill(service.child->pid, service.spec.stop_signal);
    // A suspended process would not handle the signal.
    for (const pid_t pid : with_descendants(service.child->pid)) kill(pid, SIGCONT);
    service.escalate_at_ms = clock_.steady_ms() + service.spec.stop_grace_ms;
    set_state(service, ServiceState::kStopping);
  }
}

void Supervisor::run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    const base::SteadyMs now_ms = clock_.steady_ms();
    heartbeat_ms_ = clock_.wall_ms();
    start_due(now_ms);
    escalate_due(now_ms);
    if (std::exchange(dirty_, false) && listener_) listener_(views());
    if (quit_ && finished()) return;
    const int wait_ms = timeout_ms(now_ms);
    lock.unlock();
    wait_for_events(wait_ms);
    lock.lock();
    for (auto& [name, service] : services_) {
      if (!service.child.has_value()) continue;
      copy_output(service);
      reap(service);
    }
  }
}

bool Supervisor::finished() const {
  return std::none_of(services_.begin(), services_.end(),
                      [](const auto& entry) { return entry.second.child.has_value(); });
}

void Supervisor::start_due(base::SteadyMs now_ms) {
  for (auto& [name, service] : services_) {
    if (service.state != ServiceState::kWaiting || service.start_at_ms > now_ms || quit_) continue;
    if (service.spec.can_start && !service.spec.can_start())
      service.start_at_ms = now_ms + kCanStartRetryMs;
    else
      start_now(service);
  }
}

void Supervisor::start_now(Service& service) {
  absl::StatusOr<Subprocess> child = spawn(service.spec.child);
  service.started_at_ms = clock_.steady_ms();
  if (child.ok()) {
    service.child = std::move(*child);
    set_state(service, ServiceState::kRunning);
    return;
  }
  logs_.append(service.spec.name, base::str(child.status().message()) + "\n");
  ++service.unexpected_exits;
  service.last_exit = base::str(child.status().message());
  service.last_error.clear();
  schedule_restart(service, 0);
}

void Supervisor::escalate_due(base::SteadyMs now_ms) {
  for (auto& [name, service] : services_) {
    if (!service.escalate_at_ms.has_value() || *service.escalate_at_ms > now_ms) continue;
    const int signal = service.escalations++ == 0 ? service.spec.escalation_signal : SIGKILL;
    note(service, "did not stop in time, sending signal " + std::to_string(signal));
    kill(service.child->pid, signal);
    service.escalate_at_ms = now_ms + kKillGraceMs;
  }
}

int Supervisor::timeout_ms(base::SteadyMs now_ms) const {
  base::DurationMs soonest_ms = kHeartbeatIntervalMs;
  for (const auto& [name, service] : services_) {
    if (service.state == ServiceState::kWaiting)
      soonest_ms = std::min(soonest_ms, service.start_at_ms - now_ms);
    if (service.escalate_at_ms.has_value())
      soonest_ms = std::min(soonest_ms, *service.escalate_at_ms - now_ms);
  }
  return static_cast<int>(std::max<base::DurationMs>(0, soonest_ms));
}

// Polls without holding the lock. The descriptors stay valid, because only this thread changes the
// children and entries are never removed. start() wakes the poll after adding an entry.
void Supervisor::wait_for_events(int timeout_ms) {
  std::vector<pollfd> events = {{wake_.get(), POLLIN, 0}};
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, service] : services_) {
      if (!service.child.has_value()) continue;
      events.push_back({service.child->pidfd.get(), POLLIN, 0});
      if (service.child->output.open()) events.push_back({service.child->output.get(), POLLIN, 0});
    }
  }
  poll(events.data(), events.size(), timeout_ms);
  uint64_t count = 0;
  [[maybe_unused]] const ssize_t size = read(wake_.get(), &count, sizeof count);
}

// Copies available output to the log. Returns true if more may be pending.
bool Supervisor::copy_output(Service& service) {
  std::array<char, 16 * 1024> buffer;
  // Bound the number of reads, so that a service with constant output cannot starve the others.
  for (int reads = 0; reads < 16; ++reads) {
    if (!service.child->output.open()) return false;
    const ssize_t size = read(service.child->output.get(), buffer.data(), buffer.size());
    if (size == 0) service.child->output.close();
    if (size <= 0) return false;
    logs_.append(service.spec.name, {buffer.data(), static_cast<size_t>(size)});
  }
  return true;
}

void Supervisor::reap(Service& service) {
  int wait_status = 0;
  if (waitpid(service.child->pid, &wait_status, WNOHANG) != service.child->pid) return;
  // Drain the remaining output. Bounded, because a grandchild may keep writing to the pipe.
  for (int rounds = 0; rounds < 64 && copy_output(service); ++rounds) {
  }
  service.child.reset();
  service.escalate_at_ms.reset();
  service.escalations = 0;
  const std::string error = logs_.take_failure_line(service.spec.name);
  if (!service.should_run) {
    set_state(service, ServiceState::kStopped);
    return;
  }
  ++service.unexpected_exits;
  service.last_exit = describe_exit(wait_status);
  // SIGKILL comes from outside, so no log line explains it.
  service.last_error = WIFSIGNALED(wait_status) && WTERMSIG(wait_status) == SIGKILL
                           ? std::exchange(service.kill_reason, "")
                           : error;
  schedule_restart(service, clock_.steady_ms() - service.started_at_ms);
}

base::DurationMs next_restart_delay_ms(int64_t& failures, base::DurationMs ran_ms,
                                       base::DurationMs max_ms, base::Random& random) {
  if (ran_ms >= kStableAfterMs) failures = 0;
  return base::Backoff{kRestartDelayMinMs, max_ms}.delay_ms(failures++, {.below_percent = 50},
                                                            random);
}

void Supervisor::schedule_restart(Service& service, base::DurationMs ran_ms) {
  const base::DurationMs delay_ms =
      next_restart_delay_ms(service.failures, ran_ms, service.spec.restart_delay_max_ms, random_);
  service.start_at_ms = clock_.steady_ms() + delay_ms;
  note(service, service.last_exit + "; restarting in " + terminal::format_duration(delay_ms));
  set_state(service, ServiceState::kWaiting);
}

// Adds a timestamp, as in the service's own lines, because './bookstore logs --why' parses it.
void Supervisor::note(const Service& service, const std::string& line) {
  logs_.note(service.spec.name, base::format_rfc3339(clock_.wall_ms()) + " " + line);
}

void Supervisor::set_state(Service& service, ServiceState state) {
  service.state = state;
  service.since_ms = clock_.wall_ms();
  dirty_ = true;
  changed_.notify_all();
}

ServiceView Supervisor::view(const Service& service) const {
  return {.name = service.spec.name,
          .state = service.state,
          .pid = service.child.has_value() ? service.child->pid : -1,
          .unexpected_exits = service.unexpected_exits,
          .last_exit = service.last_exit,
          .last_error = service.last_error,
          .since_ms = service.since_ms};
}

std::vector<ServiceView> Supervisor::views() const {
  std::vector<ServiceView> views;
  views.reserve(services_.size());
  for (const auto& [name, service] : services_) views.push_back(view(service));
  return views;
}

void Supervisor::wake() {
  const uint64_t one = 1;
  [[maybe_unused]] const ssize_t size = write(wake_.get(), &one, sizeof one);
}

}  // namespace bookstore::platform
