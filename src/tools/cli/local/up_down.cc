#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <memory>

#include "base/installation.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/demo/fault_server.h"
#include "platform/config/config_file.h"
#include "platform/os/procfs.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::cli {
namespace {

// Exceeds the sum of the shutdown grace periods of all service groups and the database.
constexpr int kStopTimeoutMs = platform::kCheckpointTimeoutMs + 90'000;
constexpr int kSilentWaitMs = 15'000;
constexpr base::DurationMs kOwnerPollMs = 1'000;

absl::StatusOr<std::optional<platform::Daemon>> detach_if_requested(bool detach,
                                                                    platform::StopSignal& stop) {
  if (!detach) return std::nullopt;
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Daemon detached, platform::Daemon::daemonize(stop));
  return std::optional<platform::Daemon>(std::move(detached));
}

// Blocks until a stop signal arrives or the process `owner` (if not 0) exits.
void wait_for_stop(pid_t owner, platform::StopSignal& stop) {
  const platform::Fd process(owner == 0 ? -1 : static_cast<int>(syscall(SYS_pidfd_open, owner, 0)));
  while (!stop.wait_ms(kOwnerPollMs)) {
    if (owner == 0) continue;
    pollfd event{process.get(), POLLIN, 0};
    if (!process.open() || poll(&event, 1, 0) == 1) return;
  }
}

}  // namespace

int up(platform::PlatformOptions options, bool detach) {
  if (const absl::Status loaded = platform::load_config(options); !loaded.ok())
    return terminal::fail(loaded);
  if (options.model.empty()) options.model = base::installed_data("model");
  if (options.model.empty())
    return terminal::fail("--model DIR is required; ./bookstore passes it");
  platform::StopSignal stop;
  std::unique_ptr<FaultServer> fault_server;
  options.start_fault_server =
      [&fault_server](platform::FaultInjector& injector,
                      const platform::Endpoints& endpoints) -> absl::StatusOr<std::string> {
    BOOKSTORE_ASSIGN_OR_RETURN(fault_server, FaultServer::open(injector, endpoints));
    return fault_server->address();
  };
  auto detached = detach_if_requested(detach, stop);
  if (!detached.ok()) return terminal::fail(detached.status());
  terminal::Console console(stdout);
  platform::Platform platform(options, console, stop);
  if (const absl::Status started = platform.start(); !started.ok()) {
    fault_server.reset();
    platform.stop();
    console.end_progress();
    return terminal::fail(started);
  }
  platform.print_summary();
  if (detached->has_value()) {
    (*detached)->report_ready(platform::StateDir(options.state).logs() / "supervisor.log");
  } else {
    console.line("Press Ctrl-C to stop the platform. Service logs follow:");
    platform.show_logs();
  }
  wait_for_stop(options.owner, stop);
  if (!detached->has_value()) platform.note("stopping");
  fault_server.reset();
  platform.stop();
  return 0;
}

int down(const std::filesystem::path& path) {
  const platform::StateDir state(path);
  if (const absl::Status readable = platform::check_lock_readable(state); !readable.ok())
    return terminal::fail(readable);
  const std::optional<pid_t> pid = platform::running_supervisor(state);
  terminal::Console console(stdout);
  if (!pid.has_value()) {
    console.line("no platform is running in " + state.path().string());
    if (std::error_code ignored; !std::filesystem::exists(state.path(), ignored))
      console.line(std::string("For a shop that 'up' did not start, ") + kDownAlternative);
    return 0;
  }
  // If a container shares the folder, the lock holds a pid from the container's PID namespace.
  if (!platform::name_of_process(*pid).starts_with("bookstore"))
    return terminal::fail(
        "the platform in " + state.path().string() +
        " is not visible from this shell; it may be running in another container");
  const platform::Fd process(static_cast<int>(syscall(SYS_pidfd_open, *pid, 0)));
  if (kill(*pid, SIGTERM) != 0 && errno == EPERM)
    return terminal::fail("the platform belongs to another user (process " + std::to_string(*pid) +
                          ")");
  kill(*pid, SIGCONT);  // A stopped process would not handle the signal.
  pollfd event{process.get(), POLLIN, 0};
  if (process.open() && poll(&event, 1, kSilentWaitMs) == 0)
    console.line("still stopping; PostgreSQL's last checkpoint can take minutes on a slow disk");
  if (process.open() && poll(&event, 1, kStopTimeoutMs) == 0)
    return terminal::fail("process " + std::to_string(*pid) +
                          " did not stop in time; check './bookstore logs'");
  console.line("stopped");
  return 0;
}

}  // namespace bookstore::cli
