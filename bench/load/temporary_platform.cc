#include "bench/load/temporary_platform.h"

#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include <chrono>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "platform/certificates.h"
#include "platform/cluster_startup.h"
#include "platform/os/ports.h"
#include "platform/service_specs.h"
#include "platform/state/install_paths.h"
#include "platform/supervisor/status_file.h"
#include "platform/supervisor/subprocess.h"
#include "postgres/connection.h"

namespace bookstore::bench {
namespace {

constexpr char kSupervisor[] = "supervisor";
constexpr base::DurationMs kProbeTimeoutMs = 1'000;
constexpr base::DurationMs kExitTimeoutMs = 10'000;
// Processes do not announce readiness, so it is polled at this interval.
constexpr base::DurationMs kPollIntervalMs = 20;

std::string last_line(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  const size_t start = text.rfind('\n');
  return start == std::string::npos ? text : text.substr(start + 1);
}

bool accepts_connections(const std::string& database, const base::Clock& clock) {
  return postgres::Connection::open(database, clock, base::Deadline::after(clock, kProbeTimeoutMs))
      .ok();
}

}  // namespace

absl::StatusOr<std::unique_ptr<TemporaryPlatform>> TemporaryPlatform::make(Config config,
                                                                           const base::Clock& clock,
                                                                           base::Random& random) {
  std::string folder = "/tmp/bookstore-own-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr) return absl::UnavailableError("cannot create " + folder);
  // The PostgreSQL user must be able to traverse the folder.
  std::filesystem::permissions(folder, std::filesystem::perms(0755));
  BOOKSTORE_ASSIGN_OR_RETURN(const uint16_t port,
                             platform::choose_consecutive_ports(config.orchestrators, random));
  return std::unique_ptr<TemporaryPlatform>(
      new TemporaryPlatform(std::move(config), folder, port, clock));
}

TemporaryPlatform::TemporaryPlatform(Config config, const std::filesystem::path& folder,
                                     uint16_t http_port, const base::Clock& clock)
    : config_(std::move(config)), state_(folder), http_port_(http_port), clock_(clock) {}

TemporaryPlatform::~TemporaryPlatform() {
  if (platform::running_supervisor(state_).has_value()) down().IgnoreError();
}

absl::Status TemporaryPlatform::run(std::vector<std::string> arguments,
                                    const std::vector<std::string>& environment) const {
  platform::SubprocessSpec spec{.argv = {(platform::binary_folder() / "bookstore").string()},
                                .environment = config_.environment};
  spec.environment.insert(spec.environment.end(), environment.begin(), environment.end());
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  spec.argv.insert(spec.argv.end(), {"--state", state_.path().string()});
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::SubprocessResult finished,
                             platform::run_subprocess(spec));
  if (finished.ok()) return absl::OkStatus();
  return absl::UnavailableError(arguments[0] + ": " + last_line(finished.output));
}

absl::Status TemporaryPlatform::up(const std::vector<std::string>& environment) {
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
  if (config_.fault_injection) arguments.push_back("--fault-injection");
  BOOKSTORE_RETURN_IF_ERROR(run(std::move(arguments), environment));
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints started, endpoints());
  platform::use_transport(started, "operator");
  return absl::OkStatus();
}

absl::Status TemporaryPlatform::choose_other_ports(base::Random& random) {
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Endpoints endpoints,
                             platform::read_endpoints(state_.endpoints()));
  std::set<uint16_t> taken;
  for (const auto& [name, port] : endpoints.grpc)
    taken.insert({port, static_cast<uint16_t>(port + platform::kMetricsPortOffset)});
  BOOKSTORE_ASSIGN_OR_RETURN(endpoints.grpc,
                             platform::choose_free_ports(endpoints.grpc, random, taken));
  return platform::write_endpoints(state_.endpoints(), endpoints);
}

absl::Status TemporaryPlatform::down() {
  return run({"down"});
}

void TemporaryPlatform::remove() {
  std::error_code ignored;
  std::filesystem::remove_all(state_.path(), ignored);
}

std::vector<std::string> TemporaryPlatform::processes() const {
  std::vector<std::string> names;
  const auto current = endpoints();
  const auto groups = current.ok()
                          ? platform::service_groups(*current)
                          : platform::service_groups({.orchestrators = config_.orchestrators,
                                                      .executors = platform::kDefaultExecutors});
  for (const auto& group : groups)
    for (const platform::ServiceInstance& service : group) names.push_back(service.name);
  names.insert(names.end(), {"postgres", kSupervisor});
  return names;
}

pid_t TemporaryPlatform::pid_of(const std::string& process) const {
  if (process == kSupervisor) return platform::running_supervisor(state_).value_or(-1);
  return platform::pid_in_status_file(state_.status(), process);
}

absl::Status TemporaryPlatform::kill_now(const std::string& process, int signal) {
  const pid_t pid = pid_of(process);
  const platform::Fd handle = pid > 0 ? platform::open_pidfd(pid) : platform::Fd();
  if (!handle.open() || kill(pid, signal) != 0)
    return absl::FailedPreconditionError(process + " is not running");
  killed_[process] = pid;
  pollfd event{handle.get(), POLLIN, 0};
  if (poll(&event, 1, kExitTimeoutMs) == 1) return absl::OkStatus();
  return absl::DeadlineExceededError(process + " did not exit in time");
}

absl::Status TemporaryPlatform::freeze(const std::string& process, base::DurationMs duration_ms) {
  const pid_t pid = pid_of(process);
  if (pid <= 0 || kill(pid, SIGSTOP) != 0)
    return absl::FailedPreconditionError(process + " is not running");
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
  if (kill(pid, SIGCONT) != 0) return absl::NotFoundError(process + " exited while it was frozen");
  return absl::OkStatus();
}

bool TemporaryPlatform::readyz_succeeds(uint16_t port) {
  http::Client& client = probes_.try_emplace(port, "127.0.0.1", port, clock_).first->second;
  const auto response =
      client.request("GET", "/readyz", {}, "", base::Deadline::after(clock_, kProbeTimeoutMs));
  return response.ok() && response->status == 200;
}

bool TemporaryPlatform::ready(const std::string& process) {
  const pid_t pid = pid_of(process);
  const auto killed = killed_.find(process);
  if (pid <= 0 || (killed != killed_.end() && killed->second == pid)) return false;
  const auto current = endpoints();
  if (!current.ok()) return false;
  if (process == "postgres") return accepts_connections(current->database, clock_);
  for (const auto& group : platform::service_groups(*current))
    for (const platform::ServiceInstance& service : group)
      if (service.name == process)
        return readyz_succeeds(platform::readiness_port(service, *current));
  return false;
}

absl::Status TemporaryPlatform::wait_until(const std::string& what,
                                           const std::function<bool()>& done,
                                           base::Deadline deadline) const {
  while (!done()) {
    if (deadline.passed(clock_)) return absl::DeadlineExceededError(what + " in time");
    std::this_thread::sleep_for(std::chrono::milliseconds(kPollIntervalMs));
  }
  return absl::OkStatus();
}

absl::Status TemporaryPlatform::wait_ready(const std::string& process, base::Deadline deadline) {
  if (process == kSupervisor) return up();
  return wait_until(
      process + " was not ready", [&] { return ready(process); }, deadline);
}

absl::Status TemporaryPlatform::wait_orchestrators(base::Deadline deadline) {
  return wait_until(
      "not every orchestrator was ready",
      [&] {
        for (int i = 0; i < config_.orchestrators; ++i)
          if (!readyz_succeeds(static_cast<uint16_t>(http_port_ + i))) return false;
        return true;
      },
      deadline);
}

}  // namespace bookstore::bench
