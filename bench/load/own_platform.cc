#include "bench/load/own_platform.h"

#include <poll.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <chrono>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "http/client.h"
#include "platform/cluster_bootstrap.h"
#include "platform/os/ports.h"
#include "platform/service_specs.h"
#include "platform/state/install_paths.h"
#include "platform/supervisor/status_file.h"
#include "platform/supervisor/subprocess.h"
#include "postgres/connection.h"

namespace bookstore::bench {
namespace {

constexpr char kSupervisor[] = "supervisor";
constexpr base::DurationMs kProbeMs = 1'000;
constexpr base::DurationMs kGoneMs = 10'000;
// Processes do not announce readiness, so it is polled at this interval.
constexpr base::DurationMs kAskEveryMs = 20;

std::string last_line(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  const size_t start = text.rfind('\n');
  return start == std::string::npos ? text : text.substr(start + 1);
}

bool answers_ready(uint16_t port, const base::Clock& clock) {
  http::Client client("127.0.0.1", port, clock);
  const auto answer =
      client.request("GET", "/readyz", {}, "", base::Deadline::after(clock, kProbeMs));
  return answer.ok() && answer->status == 200;
}

bool takes_connections(const std::string& database, const base::Clock& clock) {
  return postgres::Connection::open(database, clock, base::Deadline::after(clock, kProbeMs)).ok();
}

}  // namespace

absl::StatusOr<std::unique_ptr<OwnPlatform>> OwnPlatform::make(Config config,
                                                               const base::Clock& clock,
                                                               base::Random& random) {
  std::string folder = "/tmp/bookstore-own-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr) return absl::UnavailableError("cannot create " + folder);
  // The PostgreSQL user must be able to traverse the folder.
  std::filesystem::permissions(folder, std::filesystem::perms(0755));
  BOOKSTORE_ASSIGN_OR_RETURN(const uint16_t port,
                             platform::choose_free_row(config.orchestrators, random));
  return std::unique_ptr<OwnPlatform>(new OwnPlatform(std::move(config), folder, port, clock));
}

OwnPlatform::OwnPlatform(Config config, const std::filesystem::path& folder, uint16_t http_port,
                         const base::Clock& clock)
    : config_(std::move(config)), state_(folder), http_port_(http_port), clock_(clock) {}

OwnPlatform::~OwnPlatform() {
  if (platform::running_supervisor(state_).has_value()) down().IgnoreError();
}

absl::Status OwnPlatform::run(std::vector<std::string> arguments,
                              const std::vector<std::string>& environment) const {
  platform::ChildSpec spec{.argv = {(platform::binary_folder() / "bookstore").string()},
                           .environment = config_.environment};
  spec.environment.insert(spec.environment.end(), environment.begin(), environment.end());
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  spec.argv.insert(spec.argv.end(), {"--state", state_.path().string()});
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Finished finished, platform::run_to_end(spec));
  if (finished.ok()) return absl::OkStatus();
  return absl::UnavailableError(arguments[0] + ": " + last_line(finished.output));
}

absl::Status OwnPlatform::up(const std::vector<std::string>& environment) {
  std::vector<std::string> arguments = {"up",
                                        "--detach",
                                        "--http",
                                        std::to_string(http_port_),
                                        "--orchestrators",
                                        std::to_string(config_.orchestrators),
                                        "--model",
                                        config_.model.string(),
                                        "--owner",  // The platform stops if this process dies.
                                        std::to_string(getpid())};
  if (config_.own_model) arguments.push_back("--own-model");
  if (config_.play) arguments.push_back("--play");
  return run(std::move(arguments), environment);
}

absl::Status OwnPlatform::choose_other_ports(base::Random& random) {
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Endpoints endpoints,
                             platform::read_endpoints(state_.endpoints()));
  std::set<uint16_t> taken;
  for (const auto& [name, port] : endpoints.grpc)
    taken.insert({port, static_cast<uint16_t>(port + platform::kMetricsPortOffset)});
  BOOKSTORE_ASSIGN_OR_RETURN(endpoints.grpc,
                             platform::choose_free_ports(endpoints.grpc, random, taken));
  return platform::write_endpoints(state_.endpoints(), endpoints);
}

absl::Status OwnPlatform::down() {
  return run({"down"});
}

void OwnPlatform::remove() {
  std::error_code ignored;
  std::filesystem::remove_all(state_.path(), ignored);
}

std::vector<std::string> OwnPlatform::processes() const {
  std::vector<std::string> names;
  const auto now = endpoints();
  const auto groups = now.ok()
                          ? platform::service_groups(*now)
                          : platform::service_groups({.orchestrators = config_.orchestrators,
                                                      .executors = platform::kExecutorsByDefault});
  for (const auto& group : groups)
    for (const platform::ServiceName& service : group) names.push_back(service.name);
  names.insert(names.end(), {"postgres", kSupervisor});
  return names;
}

pid_t OwnPlatform::pid_of(const std::string& process) const {
  if (process == kSupervisor) return platform::running_supervisor(state_).value_or(-1);
  return platform::pid_in_status_file(state_.status(), process);
}

absl::Status OwnPlatform::kill_now(const std::string& process, int signal) {
  const pid_t pid = pid_of(process);
  const platform::Fd handle(pid > 0 ? static_cast<int>(syscall(SYS_pidfd_open, pid, 0)) : -1);
  if (!handle.open() || kill(pid, signal) != 0)
    return absl::FailedPreconditionError(process + " is not running");
  killed_[process] = pid;
  pollfd event{handle.get(), POLLIN, 0};
  if (poll(&event, 1, kGoneMs) == 1) return absl::OkStatus();
  return absl::DeadlineExceededError(process + " did not exit in time");
}

absl::Status OwnPlatform::freeze(const std::string& process, base::DurationMs duration_ms) {
  const pid_t pid = pid_of(process);
  if (pid <= 0 || kill(pid, SIGSTOP) != 0)
    return absl::FailedPreconditionError(process + " is not running");
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
  if (kill(pid, SIGCONT) != 0) return absl::NotFoundError(process + " exited while it was frozen");
  return absl::OkStatus();
}

bool OwnPlatform::ready(const std::string& process) const {
  const pid_t pid = pid_of(process);
  const auto killed = killed_.find(process);
  if (pid <= 0 || (killed != killed_.end() && killed->second == pid)) return false;
  const auto now = endpoints();
  if (!now.ok()) return false;
  if (process == "postgres") return takes_connections(now->database, clock_);
  for (const auto& group : platform::service_groups(*now))
    for (const platform::ServiceName& service : group)
      if (service.name == process)
        return answers_ready(platform::readiness_port(service, *now), clock_);
  return false;
}

absl::Status OwnPlatform::wait_until(const std::string& what, const std::function<bool()>& done,
                                     base::Deadline deadline) const {
  while (!done()) {
    if (deadline.passed(clock_)) return absl::DeadlineExceededError(what + " in time");
    std::this_thread::sleep_for(std::chrono::milliseconds(kAskEveryMs));
  }
  return absl::OkStatus();
}

absl::Status OwnPlatform::wait_ready(const std::string& process, base::Deadline deadline) {
  if (process == kSupervisor) return up();
  return wait_until(
      process + " was not ready", [&] { return ready(process); }, deadline);
}

absl::Status OwnPlatform::wait_orchestrators(base::Deadline deadline) {
  return wait_until(
      "not every orchestrator was ready",
      [&] {
        for (int i = 0; i < config_.orchestrators; ++i)
          if (!answers_ready(static_cast<uint16_t>(http_port_ + i), clock_)) return false;
        return true;
      },
      deadline);
}

}  // namespace bookstore::bench
