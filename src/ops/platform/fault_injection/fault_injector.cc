#include "platform/fault_injection/fault_injector.h"

#include <algorithm>
#include <csignal>

#include "absl/strings/str_cat.h"
#include "base/enum_names.h"
#include "base/status.h"

namespace bookstore::platform {
namespace {

// A slow process alternates between being paused and running for these durations.
constexpr base::DurationMs kSlowPauseMs = 200;
constexpr base::DurationMs kSlowRunMs = 50;
constexpr base::DurationMs kInjectorIdleMs = 60'000;

constexpr char kPostgres[] = "postgres";
constexpr std::pair<Fault, std::string_view> kNames[] = {{Fault::kKill, "kill"},
                                                         {Fault::kFreeze, "freeze"},
                                                         {Fault::kCutOff, "cut_off"},
                                                         {Fault::kSlow, "slow"}};
static_assert(std::size(kNames) == base::enumerator_count<Fault>());

// PostgreSQL cannot be partitioned, because services reach it through a Unix socket.
std::vector<Fault> supported_faults_for(const std::string& process) {
  if (process == kPostgres) return {Fault::kKill, Fault::kFreeze, Fault::kSlow};
  return {Fault::kKill, Fault::kFreeze, Fault::kCutOff, Fault::kSlow};
}

std::vector<FaultProxy::Link> affected_links(const std::string& process,
                                             const Partition& partition) {
  std::vector<FaultProxy::Link> links;
  for (const std::string& other :
       partition.peers.empty() ? std::vector<std::string>{""} : partition.peers) {
    if (!partition.allow_outbound) links.push_back({process, other});
    if (!partition.allow_inbound) links.push_back({other, process});
  }
  return links;
}

}  // namespace

std::string_view name_of(Fault fault) {
  return kNames[static_cast<size_t>(fault)].second;
}

std::optional<Fault> fault_from_name(std::string_view name) {
  for (const auto& [fault, fault_name] : kNames) {
    if (fault_name == name) return fault;
  }
  return std::nullopt;
}

FaultInjector::FaultInjector(Supervisor& supervisor, FaultProxy& proxy, const base::Clock& clock)
    : supervisor_(supervisor), proxy_(proxy), clock_(clock) {
  task_.start({.thread_name = "fault-injector"}, [this](std::stop_token) {
    const std::lock_guard lock(mutex_);
    return step(clock_.steady_ms());
  });
}

FaultInjector::~FaultInjector() {
  task_.stop();
  for (const auto& [process, active] : active_faults_) revert(process, active);
}

absl::Status FaultInjector::inject(const std::string& process, Fault fault,
                                   const Partition& partition) {
  const std::vector<ServiceView> services = supervisor_.services();
  const auto service = std::find_if(services.begin(), services.end(),
                                    [&](const auto& each) { return each.name == process; });
  if (service == services.end())
    return absl::NotFoundError(absl::StrCat("Unknown process ", process, "."));
  const std::vector<Fault> possible = supported_faults_for(process);
  if (std::find(possible.begin(), possible.end(), fault) == possible.end())
    return absl::FailedPreconditionError(
        absl::StrCat(process, " uses a Unix socket and cannot be cut off."));
  const std::lock_guard lock(mutex_);
  if (const auto active = active_faults_.find(process); active != active_faults_.end())
    return absl::FailedPreconditionError(
        absl::StrCat(process, " already has an active fault (",
                     base::absl_view(name_of(active->second.fault)), "); heal it first."));
  const bool runs = fault == Fault::kKill     ? supervisor_.signal(process, SIGKILL)
                    : fault == Fault::kCutOff ? service->state == ServiceState::kRunning
                                              : supervisor_.signal(process, SIGSTOP);
  if (!runs) return absl::FailedPreconditionError(absl::StrCat(process, " is not running."));
  if (fault == Fault::kKill) return absl::OkStatus();
  const base::SteadyMs now_ms = clock_.steady_ms();
  ActiveFault& active = active_faults_[process];
  active = {fault, now_ms + kFaultDurationMs, now_ms + kSlowPauseMs, fault != Fault::kCutOff};
  if (fault == Fault::kCutOff) active.delayed_links = affected_links(process, partition);
  for (const FaultProxy::Link& link : active.delayed_links)
    proxy_.delay_link(link, partition.delay_ms);
  task_.wake();
  return absl::OkStatus();
}

void FaultInjector::heal(const std::string& process) {
  const std::lock_guard lock(mutex_);
  const auto active = active_faults_.find(process);
  if (active == active_faults_.end()) return;
  revert(process, active->second);
  active_faults_.erase(active);
}

std::vector<FaultInjector::ProcessView> FaultInjector::processes() const {
  std::vector<ProcessView> views;
  const std::lock_guard lock(mutex_);
  for (ServiceView& service : supervisor_.services()) {
    ProcessView view{.service = std::move(service), .supported_faults = {}, .fault = {}};
    view.supported_faults = supported_faults_for(view.service.name);
    if (const auto active = active_faults_.find(view.service.name);
        active != active_faults_.end()) {
      view.fault = active->second.fault;
      view.remaining_ms =
          std::max<base::DurationMs>(0, active->second.expires_at_ms - clock_.steady_ms());
    }
    views.push_back(std::move(view));
  }
  return views;
}

// Ends expired faults and pauses or resumes slow processes. Returns the time until the next step.
base::DurationMs FaultInjector::step(base::SteadyMs now_ms) {
  base::DurationMs pause_ms = kInjectorIdleMs;
  for (auto each = active_faults_.begin(); each != active_faults_.end();) {
    auto& [process, active] = *each;
    if (active.expires_at_ms <= now_ms) {
      revert(process, active);
      each = active_faults_.erase(each);
      continue;
    }
    if (active.fault == Fault::kSlow && active.next_toggle_ms <= now_ms) {
      active.paused = !active.paused;
      supervisor_.signal(process, active.paused ? SIGSTOP : SIGCONT);
      active.next_toggle_ms = now_ms + (active.paused ? kSlowPauseMs : kSlowRunMs);
    }
    pause_ms = std::min(pause_ms, active.expires_at_ms - now_ms);
    if (active.fault == Fault::kSlow) pause_ms = std::min(pause_ms, active.next_toggle_ms - now_ms);
    ++each;
  }
  return pause_ms;
}

void FaultInjector::revert(const std::string& process, const ActiveFault& active) {
  for (const FaultProxy::Link& link : active.delayed_links) proxy_.restore_link(link);
  if (active.fault == Fault::kCutOff) return;
  supervisor_.signal(process, SIGCONT);
}

}  // namespace bookstore::platform
