#include "tests/chaos/nemesis.h"

#include <poll.h>
#include <sys/wait.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/status.h"
#include "bench/load/load_generator.h"
#include "cli/shop.h"
#include "platform/cluster_startup.h"
#include "platform/os/ports.h"
#include "platform/service_specs.h"
#include "platform/state/install_paths.h"

namespace bookstore::chaos {
namespace {

constexpr base::DurationMs kFreezeMs = 3'000;
constexpr base::DurationMs kNetworkFaultMs = 5'000;  // Long enough for several elections.
constexpr base::DurationMs kLinkDelayMs = 100;
constexpr base::DurationMs kDiskFaultMs = 5'000;
constexpr base::DurationMs kOneDiskDelayMs = 150;
constexpr base::DurationMs kAllDisksDelayMs = 600;     // Above the initial election timeout.
constexpr base::DurationMs kAllDisksFaultMs = 15'000;  // Long enough to execute orders meanwhile.
constexpr base::DurationMs kExtraMemberLeadershipMs = 2'000;
constexpr base::DurationMs kRestartTimeoutMs = 60'000;
constexpr base::DurationMs kAdmissionPollMs = 200;
constexpr int kExitTimeoutMs = 15'000;
constexpr char kExtraMember[] = "executor-guest";

void sleep_ms(base::DurationMs duration_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
}

const char* describe_network_fault(FaultKind kind) {
  switch (kind) {
    case FaultKind::kDropInbound:
      return "had inbound traffic dropped";
    case FaultKind::kDropOutbound:
      return "had outbound traffic dropped";
    case FaultKind::kSlowLink:
      return "had a slow link";
    default:
      return "partitioned";
  }
}

// Returns the member id for a process name: "1" for "executor", "2" for "executor-2".
std::string member_id_of(const std::string& executor) {
  const size_t dash = executor.find('-');
  return dash == std::string::npos ? "1" : executor.substr(dash + 1);
}

}  // namespace

Nemesis::Nemesis(bench::TemporaryPlatform& platform, const std::filesystem::path& model,
                 const base::Clock& clock, base::Random& random, base::Random& choices)
    : platform_(platform), model_(model), clock_(clock), random_(random), choices_(choices) {}

Nemesis::~Nemesis() = default;

std::vector<std::string> Nemesis::prepare(std::vector<FaultSpec>& specs) {
  std::vector<std::string> warnings;
  const auto requested = [&](FaultKind kind) {
    return std::any_of(specs.begin(), specs.end(),
                       [kind](const FaultSpec& spec) { return spec.kind == kind; });
  };
  if (requested(FaultKind::kSlowDisk)) {
    platform_.add_environment("LD_PRELOAD=" +
                              (platform::binary_folder() / "libchaos_slow_disk.so").string());
  }
  if (std::any_of(specs.begin(), specs.end(), [](const auto& v) { return v.is_network_fault(); }))
    platform_.enable_fault_injection();
  if (requested(FaultKind::kFullDisk)) {
    auto disk = SmallDisk::mount(platform_.state().path() /
                                 platform::executor_name(platform::kDefaultExecutors));
    if (disk.ok()) {
      disk_ = *std::move(disk);
    } else {
      warnings.push_back("skipping the full-disk fault: " + base::str(disk.status().message()));
      std::erase_if(specs, [](const FaultSpec& spec) { return spec.kind == FaultKind::kFullDisk; });
    }
  }
  return warnings;
}

void Nemesis::set_endpoints(const platform::Endpoints& endpoints) {
  endpoints_ = endpoints;
  cluster_.emplace(endpoints_, clock_, random_);
}

std::string Nemesis::pick_random(const std::vector<std::string>& names) {
  return names[choices_.below(names.size())];
}

std::vector<std::string> Nemesis::members_except(const std::string& name) const {
  std::vector<std::string> others = cluster_->members();
  std::erase(others, name);
  return others;
}

absl::StatusOr<std::string> Nemesis::resolve_target(const std::string& target) {
  if (target != kLeader && target != kFollower) return target;
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string leader, cluster_->leader());
  return target == kLeader ? leader : pick_random(members_except(leader));
}

absl::StatusOr<Nemesis::Injection> Nemesis::inject(const FaultSpec& spec) {
  if (spec.kind == FaultKind::kKill) return kill(spec.target);
  if (spec.kind == FaultKind::kRollingRestart) return rolling_restart();
  if (spec.kind == FaultKind::kAddRemoveMember) return add_and_remove_member();
  if (spec.kind == FaultKind::kChangeAddresses) return change_addresses();
  if (spec.kind == FaultKind::kFullDisk) return inject_full_disk();
  if (spec.kind == FaultKind::kSlowDisk && spec.target == kExecutors)
    return inject_slow_disks(cluster_->members(), kAllDisksDelayMs, kAllDisksFaultMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string process, resolve_target(spec.target));
  if (spec.kind == FaultKind::kSlowDisk)
    return inject_slow_disks({process}, kOneDiskDelayMs, kDiskFaultMs);
  if (spec.kind != FaultKind::kFreeze) return inject_network_fault(process, spec.kind);
  BOOKSTORE_RETURN_IF_ERROR(platform_.freeze(process, kFreezeMs));
  return Injection{{process}, process + " frozen", bench::steady_us()};
}

absl::StatusOr<Nemesis::Injection> Nemesis::kill(const std::string& target) {
  Injection injection{.end_us = bench::steady_us()};
  injection.affected = cluster_->members();
  if (target != kExecutors) {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string process, resolve_target(target));
    injection.affected = {process};
  }
  for (const std::string& process : injection.affected)
    BOOKSTORE_RETURN_IF_ERROR(platform_.kill_now(process));
  injection.description = absl::StrJoin(injection.affected, ", ") + " killed";
  return injection;
}

// --- Network faults ------------------------------------------------------------------------------

absl::Status Nemesis::post_fault_action(const std::string& action, const std::string& process,
                                        json::Object more) {
  cli::Shop shop(cli::ShopOptions{.state = platform_.state().path()});
  BOOKSTORE_ASSIGN_OR_RETURN(cli::AdminClient* const admin, shop.admin());
  more["action"] = action;
  more["process"] = process;
  BOOKSTORE_ASSIGN_OR_RETURN(const cli::AdminResponse reply, admin->post("/faults", more, ""));
  if (reply.ok()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(action, " ", process, ": ", json::write(reply.body)));
}

absl::StatusOr<Nemesis::Injection> Nemesis::inject_network_fault(const std::string& process,
                                                                 FaultKind kind) {
  // If `far_side` is empty, partitions `near_side` from all other processes.
  std::vector<std::string> near_side = {process}, far_side;
  if (kind == FaultKind::kPartialPartition) far_side = {pick_random(members_except(process))};
  if (kind == FaultKind::kMinorityPartition) {
    far_side = members_except(process);
    const size_t minority_size = (cluster_->members().size() + 1) / 2 - 1;
    for (size_t more = 1; more < minority_size; ++more) {
      near_side.push_back(far_side.back());
      far_side.pop_back();
    }
    if (endpoints_.orchestrators > 1) near_side.emplace_back("orchestrator-1");
  }
  json::Object parameters{{"allow_inbound", kind == FaultKind::kDropOutbound},
                          {"allow_outbound", kind == FaultKind::kDropInbound}};
  if (kind == FaultKind::kSlowLink) parameters["delay_ms"] = kLinkDelayMs;
  json::Array from;
  for (const std::string& other : far_side) from.emplace_back(other);
  parameters["from"] = std::move(from);
  for (const std::string& each : near_side)
    BOOKSTORE_RETURN_IF_ERROR(post_fault_action("cut_off", each, parameters));
  sleep_ms(kNetworkFaultMs);
  for (const std::string& each : near_side)
    BOOKSTORE_RETURN_IF_ERROR(post_fault_action("heal", each));
  return Injection{near_side,
                   absl::StrCat(absl::StrJoin(near_side, ", "), " ", describe_network_fault(kind),
                                far_side.empty() ? "" : " from ", absl::StrJoin(far_side, ", ")),
                   bench::steady_us()};
}

// --- Disk faults ---------------------------------------------------------------------------------

absl::StatusOr<Nemesis::Injection> Nemesis::inject_slow_disks(
    const std::vector<std::string>& processes, base::DurationMs delay_ms,
    base::DurationMs duration_ms) {
  const auto marker = [&](const std::string& process) {
    return platform_.state().path() / (process + ".slow");
  };
  for (const std::string& process : processes) {
    if (!(std::ofstream(marker(process)) << delay_ms << std::flush))
      return absl::UnavailableError("cannot write " + marker(process).string());
  }
  sleep_ms(duration_ms);
  std::error_code ignored;
  for (const std::string& process : processes) std::filesystem::remove(marker(process), ignored);
  return Injection{processes, absl::StrJoin(processes, ", ") + " had a slow disk",
                   bench::steady_us()};
}

absl::StatusOr<Nemesis::Injection> Nemesis::inject_full_disk() {
  const std::string process = cluster_->members().back();
  BOOKSTORE_RETURN_IF_ERROR(run_cluster_command({"transfer", member_id_of(process)}));
  BOOKSTORE_RETURN_IF_ERROR(disk_->fill());
  sleep_ms(kDiskFaultMs);
  disk_->free_space();
  return Injection{{process}, process + " had a full disk while leader", bench::steady_us()};
}

// --- Cluster faults ------------------------------------------------------------------------------

absl::Status Nemesis::run_cluster_command(std::vector<std::string> arguments) {
  platform::SubprocessSpec spec{
      .argv = {(platform::binary_folder() / "bookstore").string(), "cluster"}};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  spec.argv.insert(spec.argv.end(), {"--state", platform_.state().path().string()});
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::SubprocessResult finished,
                             platform::run_subprocess(spec));
  if (finished.ok()) return absl::OkStatus();
  return absl::UnavailableError(
      absl::StrCat("cluster ", absl::StrJoin(arguments, " "), ": ", finished.output));
}

absl::StatusOr<Nemesis::Injection> Nemesis::rolling_restart() {
  for (const std::string& process : cluster_->members()) {
    const base::Deadline deadline = base::Deadline::after(clock_, kRestartTimeoutMs);
    BOOKSTORE_RETURN_IF_ERROR(platform_.kill_now(process, SIGTERM));
    BOOKSTORE_RETURN_IF_ERROR(platform_.wait_ready(process, deadline));
    BOOKSTORE_RETURN_IF_ERROR(cluster_->wait_healthy(deadline));
  }
  return Injection{{}, "rolling restart of the executors", bench::steady_us()};
}

// Starts an extra executor with the same arguments that the supervisor uses. `member_id` must not
// have been used before.
absl::StatusOr<platform::Subprocess> Nemesis::start_extra_member(const std::string& member_id,
                                                                 uint16_t port) {
  const int last = endpoints_.executors() + 1;
  const std::string name = platform::executor_name(last);
  platform::Endpoints extended = endpoints_;
  extended.grpc[name] = port;
  platform::ServiceSpec spec = platform::service_spec({name, "order_executor", port, last},
                                                      extended, platform_.state(), model_);
  for (std::string& argument : spec.child.argv) {
    if (argument == std::to_string(last)) argument = member_id;
    absl::StrReplaceAll({{absl::StrCat(",", last, "="), absl::StrCat(",", member_id, "=")}},
                        &argument);
  }
  spec.child.argv.emplace_back("--join");
  spec.child.environment.push_back(
      absl::StrCat("BOOKSTORE_DATA=", (platform_.state().path() / kExtraMember).string()));
  const std::string log =
      (platform_.state().logs() / (std::string(kExtraMember) + ".log")).string();
  spec.child.argv.insert(spec.child.argv.begin(),
                         {"/bin/sh", "-c", "exec \"$@\" >>\"$0\" 2>&1", log});
  return platform::spawn(spec.child);
}

absl::StatusOr<Nemesis::Injection> Nemesis::add_and_remove_member() {
  const std::string member_id = std::to_string(endpoints_.executors() + ++added_members_);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto port,
                             platform::choose_free_ports({{kExtraMember, 0}}, random_));
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Subprocess child,
                             start_extra_member(member_id, port.at(kExtraMember)));
  // The leader admits and promotes the member by itself. Until then, the transfer is rejected.
  const base::Deadline deadline = base::Deadline::after(clock_, kRestartTimeoutMs);
  absl::Status status;
  do {
    sleep_ms(kAdmissionPollMs);
    status = run_cluster_command({"transfer", member_id});
  } while (!status.ok() && !deadline.passed(clock_));
  if (status.ok()) sleep_ms(kExtraMemberLeadershipMs);
  if (status.ok()) status = remove_extra_member(member_id);
  ::kill(child.pid, SIGTERM);
  pollfd event{child.pidfd.get(), POLLIN, 0};
  if (poll(&event, 1, kExitTimeoutMs) != 1) ::kill(child.pid, SIGKILL);
  waitpid(child.pid, nullptr, 0);
  BOOKSTORE_RETURN_IF_ERROR(status);
  std::error_code ignored;
  std::filesystem::remove_all(platform_.state().path() / kExtraMember, ignored);
  return Injection{{},
                   absl::StrCat("member ", member_id, " was added, became leader and was removed"),
                   bench::steady_us()};
}

absl::Status Nemesis::remove_extra_member(const std::string& member_id) {
  BOOKSTORE_RETURN_IF_ERROR(run_cluster_command({"transfer", "1"}));
  return run_cluster_command({"remove", member_id});
}

absl::StatusOr<Nemesis::Injection> Nemesis::change_addresses() {
  BOOKSTORE_RETURN_IF_ERROR(platform_.down());
  BOOKSTORE_RETURN_IF_ERROR(platform_.choose_other_ports(random_));
  const int64_t started_us = bench::steady_us();
  BOOKSTORE_RETURN_IF_ERROR(platform_.up());
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints, platform_.endpoints());
  set_endpoints(endpoints);
  return Injection{{}, "all addresses changed", started_us};
}

}  // namespace bookstore::chaos
