#include "tests/chaos/faults.h"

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
#include "bench/load/load.h"
#include "cli/admin_client.h"
#include "platform/cluster_bootstrap.h"
#include "platform/os/ports.h"
#include "platform/service_specs.h"
#include "platform/state/install_paths.h"

namespace bookstore::chaos {
namespace {

constexpr base::DurationMs kFrozenMs = 3'000;
constexpr base::DurationMs kCutMs = 5'000;  // Long enough for several elections.
constexpr base::DurationMs kSlowLinkMs = 100;
constexpr base::DurationMs kDiskMs = 5'000;
constexpr base::DurationMs kGuestLeadsMs = 2'000;
constexpr base::DurationMs kRestartMs = 60'000;
constexpr int kEndsMs = 15'000;
constexpr char kGuest[] = "executor-guest";

void let_pass(base::DurationMs duration_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
}

const char* words_of(How how) {
  switch (how) {
    case How::kDeaf:
      return "had inbound traffic dropped";
    case How::kMute:
      return "had outbound traffic dropped";
    case How::kSlowLink:
      return "had a slow link";
    default:
      return "partitioned";
  }
}

// Returns the member id for a process name: "1" for "executor", "2" for "executor-2".
std::string number_of(const std::string& executor) {
  const size_t dash = executor.find('-');
  return dash == std::string::npos ? "1" : executor.substr(dash + 1);
}

}  // namespace

Faults::Faults(bench::OwnPlatform& platform, const std::filesystem::path& model,
               const base::Clock& clock, base::Random& random, base::Random& choices)
    : platform_(platform), model_(model), clock_(clock), random_(random), choices_(choices) {}

Faults::~Faults() = default;

std::vector<std::string> Faults::prepare(std::vector<Victim>& victims) {
  std::vector<std::string> impossible;
  const auto asked = [&](How how) {
    return std::any_of(victims.begin(), victims.end(),
                       [how](const Victim& victim) { return victim.how == how; });
  };
  if (asked(How::kSlowDisk)) {
    platform_.add_environment("LD_PRELOAD=" +
                              (platform::binary_folder() / "libchaos_slow_disk.so").string());
  }
  if (std::any_of(victims.begin(), victims.end(), [](const auto& v) { return v.needs_network(); }))
    platform_.allow_play();
  if (asked(How::kFullDisk)) {
    auto disk = SmallDisk::mount(platform_.state().path() /
                                 platform::executor_name(platform::kExecutorsByDefault));
    if (disk.ok()) {
      disk_ = *std::move(disk);
    } else {
      impossible.push_back("skipping the full-disk fault: " + base::str(disk.status().message()));
      std::erase_if(victims, [](const Victim& victim) { return victim.how == How::kFullDisk; });
    }
  }
  return impossible;
}

void Faults::look_again(const platform::Endpoints& endpoints) {
  endpoints_ = endpoints;
  group_.emplace(endpoints_, clock_, random_);
}

std::string Faults::one_of(const std::vector<std::string>& names) {
  return names[choices_.below(names.size())];
}

std::vector<std::string> Faults::members_but(const std::string& name) const {
  std::vector<std::string> others = group_->members();
  std::erase(others, name);
  return others;
}

absl::StatusOr<std::string> Faults::process_of(const std::string& who) {
  if (who != kLeader && who != kFollower) return who;
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string leader, group_->leader());
  return who == kLeader ? leader : one_of(members_but(leader));
}

absl::StatusOr<Faults::Struck> Faults::strike(const Victim& victim) {
  if (victim.how == How::kKill) return kill(victim.who);
  if (victim.how == How::kRolling) return rolling();
  if (victim.how == How::kGuest) return guest();
  if (victim.how == How::kMove) return move();
  if (victim.how == How::kFullDisk) return full_disk();
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string process, process_of(victim.who));
  if (victim.how == How::kSlowDisk) return slow_disk(process);
  if (victim.how != How::kFreeze) return cut(process, victim.how);
  BOOKSTORE_RETURN_IF_ERROR(platform_.freeze(process, kFrozenMs));
  return Struck{{process}, process + " frozen", bench::steady_us()};
}

absl::StatusOr<Faults::Struck> Faults::kill(const std::string& who) {
  Struck struck{.over_us = bench::steady_us()};
  struck.gone = group_->members();
  if (who != kExecutors) {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string process, process_of(who));
    struck.gone = {process};
  }
  for (const std::string& process : struck.gone)
    BOOKSTORE_RETURN_IF_ERROR(platform_.kill_now(process));
  struck.story = absl::StrJoin(struck.gone, ", ") + " killed";
  return struck;
}

// --- Network faults ------------------------------------------------------------------------------

absl::Status Faults::play(const std::string& does, const std::string& process, json::Object more) {
  BOOKSTORE_ASSIGN_OR_RETURN(cli::AdminClient admin,
                             cli::connect({.state = platform_.state().path()}));
  more["action"] = does;
  more["process"] = process;
  BOOKSTORE_ASSIGN_OR_RETURN(const cli::AdminReply reply, admin.post("/play", more, ""));
  if (reply.ok()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(does, " ", process, ": ", json::write(reply.body)));
}

absl::StatusOr<Faults::Struck> Faults::cut(const std::string& process, How how) {
  // If `far_side` is empty, partitions `near_side` from all other processes.
  std::vector<std::string> here = {process}, there;
  if (how == How::kApart) there = {one_of(members_but(process))};
  if (how == How::kMinority) {
    there = members_but(process);
    const size_t with_it = (group_->members().size() + 1) / 2 - 1;
    for (size_t more = 1; more < with_it; ++more) {
      here.push_back(there.back());
      there.pop_back();
    }
    if (endpoints_.orchestrators > 1) here.emplace_back("orchestrator-1");
  }
  json::Object cut{{"allow_inbound", how == How::kMute}, {"allow_outbound", how == How::kDeaf}};
  if (how == How::kSlowLink) cut["delay_ms"] = kSlowLinkMs;
  json::Array from;
  for (const std::string& other : there) from.emplace_back(other);
  cut["from"] = std::move(from);
  for (const std::string& each : here) BOOKSTORE_RETURN_IF_ERROR(play("cut_off", each, cut));
  let_pass(kCutMs);
  for (const std::string& each : here) BOOKSTORE_RETURN_IF_ERROR(play("heal", each));
  return Struck{here,
                absl::StrCat(absl::StrJoin(here, ", "), " ", words_of(how),
                             there.empty() ? "" : " from ", absl::StrJoin(there, ", ")),
                bench::steady_us()};
}

// --- Disk faults ---------------------------------------------------------------------------------

absl::StatusOr<Faults::Struck> Faults::slow_disk(const std::string& process) {
  const std::filesystem::path sign = platform_.state().path() / (process + ".slow");
  if (!std::ofstream(sign)) return absl::UnavailableError("cannot write " + sign.string());
  let_pass(kDiskMs);
  std::error_code ignored;
  std::filesystem::remove(sign, ignored);
  return Struck{{process}, process + " had a slow disk", bench::steady_us()};
}

absl::StatusOr<Faults::Struck> Faults::full_disk() {
  const std::string process = group_->members().back();
  BOOKSTORE_RETURN_IF_ERROR(cluster({"transfer", number_of(process)}));
  BOOKSTORE_RETURN_IF_ERROR(disk_->fill());
  let_pass(kDiskMs);
  disk_->empty();
  return Struck{{process}, process + " had a full disk while leader", bench::steady_us()};
}

// --- Cluster faults ------------------------------------------------------------------------------

absl::Status Faults::cluster(std::vector<std::string> arguments) {
  platform::ChildSpec spec{
      .argv = {(platform::binary_folder() / "bookstorectl").string(), "cluster"}};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  spec.argv.insert(spec.argv.end(), {"--state", platform_.state().path().string()});
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Finished finished, platform::run_to_end(spec));
  if (finished.ok()) return absl::OkStatus();
  return absl::UnavailableError(
      absl::StrCat("cluster ", absl::StrJoin(arguments, " "), ": ", finished.output));
}

absl::StatusOr<Faults::Struck> Faults::rolling() {
  for (const std::string& process : group_->members()) {
    const base::Deadline deadline = base::Deadline::after(clock_, kRestartMs);
    BOOKSTORE_RETURN_IF_ERROR(platform_.kill_now(process, SIGTERM));
    BOOKSTORE_RETURN_IF_ERROR(platform_.wait_ready(process, deadline));
    BOOKSTORE_RETURN_IF_ERROR(group_->wait_whole(deadline));
  }
  return Struck{{}, "rolling restart of the executors", bench::steady_us()};
}

// Starts an extra executor with the same arguments that the supervisor uses. `member_id` must not
// have been used before.
absl::StatusOr<platform::Child> Faults::start_guest(const std::string& number, uint16_t port) {
  const int last = endpoints_.executors() + 1;
  const std::string name = platform::executor_name(last);
  platform::Endpoints with_guest = endpoints_;
  with_guest.grpc[name] = port;
  platform::ServiceSpec spec = platform::service_spec({name, "order_executor", port, last},
                                                      with_guest, platform_.state(), model_);
  for (std::string& argument : spec.child.argv) {
    if (argument == std::to_string(last)) argument = number;
    absl::StrReplaceAll({{absl::StrCat(",", last, "="), absl::StrCat(",", number, "=")}},
                        &argument);
  }
  spec.child.argv.emplace_back("--join");
  spec.child.environment.push_back(
      absl::StrCat("BOOKSTORE_DATA=", (platform_.state().path() / kGuest).string()));
  const std::string log = (platform_.state().logs() / (std::string(kGuest) + ".log")).string();
  spec.child.argv.insert(spec.child.argv.begin(),
                         {"/bin/sh", "-c", "exec \"$@\" >>\"$0\" 2>&1", log});
  return platform::spawn(spec.child);
}

absl::StatusOr<Faults::Struck> Faults::guest() {
  const std::string number = std::to_string(endpoints_.executors() + ++guests_);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto port, platform::choose_free_ports({{kGuest, 0}}, random_));
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Child child, start_guest(number, port.at(kGuest)));
  absl::Status done = cluster({"add", number, absl::StrCat("127.0.0.1:", port.at(kGuest))});
  if (done.ok()) done = cluster({"transfer", number});
  if (done.ok()) let_pass(kGuestLeadsMs);
  if (done.ok()) done = let_go_of_guest(number);
  ::kill(child.pid, SIGTERM);
  pollfd event{child.pidfd.get(), POLLIN, 0};
  if (poll(&event, 1, kEndsMs) != 1) ::kill(child.pid, SIGKILL);
  waitpid(child.pid, nullptr, 0);
  BOOKSTORE_RETURN_IF_ERROR(done);
  std::error_code ignored;
  std::filesystem::remove_all(platform_.state().path() / kGuest, ignored);
  return Struck{{}, absl::StrCat("member ", number, " was added, became leader and was removed"), bench::steady_us()};
}

absl::Status Faults::let_go_of_guest(const std::string& number) {
  BOOKSTORE_RETURN_IF_ERROR(cluster({"transfer", "1"}));
  return cluster({"remove", number});
}

absl::StatusOr<Faults::Struck> Faults::move() {
  BOOKSTORE_RETURN_IF_ERROR(platform_.down());
  BOOKSTORE_RETURN_IF_ERROR(platform_.choose_other_ports(random_));
  const int64_t started_us = bench::steady_us();
  BOOKSTORE_RETURN_IF_ERROR(platform_.up());
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints, platform_.endpoints());
  look_again(endpoints);
  return Struck{{}, "all addresses changed", started_us};
}

}  // namespace bookstore::chaos
