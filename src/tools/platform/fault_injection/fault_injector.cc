#include "platform/fault_injection/fault_injector.h"

#include <algorithm>
#include <csignal>

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::platform {
namespace {

// A slow process alternates between being paused and running for these durations.
constexpr base::DurationMs kStandsMs = 200;
constexpr base::DurationMs kWorksMs = 50;
constexpr base::DurationMs kRestMs = 60'000;

constexpr char kPostgres[] = "postgres";
constexpr std::pair<Fault, std::string_view> kNames[] = {{Fault::kKill, "kill"},
                                                         {Fault::kFreeze, "freeze"},
                                                         {Fault::kCutOff, "cut_off"},
                                                         {Fault::kSlow, "slow"}};

// PostgreSQL cannot be partitioned, because services reach it through a Unix socket.
std::vector<Fault> possible_for(const std::string& process) {
  if (process == kPostgres) return {Fault::kKill, Fault::kFreeze, Fault::kSlow};
  return {Fault::kKill, Fault::kFreeze, Fault::kCutOff, Fault::kSlow};
}

std::vector<PlayNetwork::Way> ways_of(const std::string& process, const Cut& cut) {
  std::vector<PlayNetwork::Way> ways;
  for (const std::string& other : cut.others.empty() ? std::vector<std::string>{""} : cut.others) {
    if (!cut.speaks) ways.push_back({process, other});
    if (!cut.hears) ways.push_back({other, process});
  }
  return ways;
}

}  // namespace

std::string_view name_of(Fault fault) {
  return kNames[static_cast<size_t>(fault)].second;
}

std::optional<Fault> fault_from_name(std::string_view name) {
  for (const auto& [fault, its_name] : kNames) {
    if (its_name == name) return fault;
  }
  return std::nullopt;
}

Playground::Playground(Supervisor& supervisor, PlayNetwork& network, const base::Clock& clock)
    : supervisor_(supervisor), network_(network), clock_(clock) {
  task_.start({.thread_name = "fault-injector"}, [this](std::stop_token) {
    const std::lock_guard lock(mutex_);
    return step(clock_.steady_ms());
  });
}

Playground::~Playground() {
  task_.stop();
  for (const auto& [process, broken] : broken_) end(process, broken);
}

absl::Status Playground::do_to(const std::string& process, Fault fault, const Cut& cut) {
  const std::vector<ServiceView> services = supervisor_.services();
  const auto service = std::find_if(services.begin(), services.end(),
                                    [&](const auto& each) { return each.name == process; });
  if (service == services.end())
    return absl::NotFoundError(absl::StrCat("Unknown process ", process, "."));
  const std::vector<Fault> possible = possible_for(process);
  if (std::find(possible.begin(), possible.end(), fault) == possible.end())
    return absl::FailedPreconditionError(
        absl::StrCat(process, " uses a Unix socket and cannot be cut off."));
  const std::lock_guard lock(mutex_);
  if (const auto broken = broken_.find(process); broken != broken_.end())
    return absl::FailedPreconditionError(
        absl::StrCat(process, " already has an active fault (",
                     base::absl_view(name_of(broken->second.fault)), "); heal it first."));
  const bool runs = fault == Fault::kKill     ? supervisor_.signal(process, SIGKILL)
                    : fault == Fault::kCutOff ? service->state == ServiceState::kRunning
                                              : supervisor_.signal(process, SIGSTOP);
  if (!runs) return absl::FailedPreconditionError(absl::StrCat(process, " is not running."));
  if (fault == Fault::kKill) return absl::OkStatus();
  const base::SteadyMs now_ms = clock_.steady_ms();
  Broken& broken = broken_[process];
  broken = {fault, now_ms + kFaultMs, now_ms + kStandsMs, fault != Fault::kCutOff};
  if (fault == Fault::kCutOff) broken.held_up = ways_of(process, cut);
  for (const PlayNetwork::Way& way : broken.held_up) network_.hold_up(way, cut.delay_ms);
  task_.wake();
  return absl::OkStatus();
}

void Playground::mend(const std::string& process) {
  const std::lock_guard lock(mutex_);
  const auto broken = broken_.find(process);
  if (broken == broken_.end()) return;
  end(process, broken->second);
  broken_.erase(broken);
}

std::vector<Playground::View> Playground::processes() const {
  std::vector<View> views;
  const std::lock_guard lock(mutex_);
  for (ServiceView& service : supervisor_.services()) {
    View view{.service = std::move(service), .possible = {}, .fault = {}};
    view.possible = possible_for(view.service.name);
    if (const auto broken = broken_.find(view.service.name); broken != broken_.end()) {
      view.fault = broken->second.fault;
      view.left_ms = std::max<base::DurationMs>(0, broken->second.until_ms - clock_.steady_ms());
    }
    views.push_back(std::move(view));
  }
  return views;
}

// Ends expired faults and pauses or resumes slow processes. Returns the time until the next step.
base::DurationMs Playground::step(base::SteadyMs now_ms) {
  base::DurationMs pause_ms = kRestMs;
  for (auto each = broken_.begin(); each != broken_.end();) {
    auto& [process, broken] = *each;
    if (broken.until_ms <= now_ms) {
      end(process, broken);
      each = broken_.erase(each);
      continue;
    }
    if (broken.fault == Fault::kSlow && broken.turn_ms <= now_ms) {
      broken.stands_still = !broken.stands_still;
      supervisor_.signal(process, broken.stands_still ? SIGSTOP : SIGCONT);
      broken.turn_ms = now_ms + (broken.stands_still ? kStandsMs : kWorksMs);
    }
    pause_ms = std::min(pause_ms, broken.until_ms - now_ms);
    if (broken.fault == Fault::kSlow) pause_ms = std::min(pause_ms, broken.turn_ms - now_ms);
    ++each;
  }
  return pause_ms;
}

void Playground::end(const std::string& process, const Broken& broken) {
  for (const PlayNetwork::Way& way : broken.held_up) network_.let_through(way);
  if (broken.fault == Fault::kCutOff) return;
  supervisor_.signal(process, SIGCONT);
}

}  // namespace bookstore::platform
