#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <memory>
#include <string>
#include <vector>

#include "base/installation.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/demo/fault_server.h"
#include "configuration/option_table.h"
#include "platform/config/config_file.h"
#include "platform/config/settings.h"
#include "platform/os/procfs.h"
#include "platform/platform.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::cli {
namespace {

// The advice if there is no state folder.
constexpr char kDownAlternative[] =
    "use 'helm uninstall', 'docker compose down' or 'systemctl stop'";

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
  const platform::Fd process = owner == 0 ? platform::Fd() : platform::open_pidfd(owner);
  while (!stop.wait_ms(kOwnerPollMs)) {
    if (owner == 0) continue;
    pollfd event{process.get(), POLLIN, 0};
    if (!process.open() || poll(&event, 1, 0) == 1) return;
  }
}

// Starts the platform and blocks until a stop signal arrives or `options.owner` exits. With
// `detach`, it continues in a background process and the foreground process exits once it is ready.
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

// Stops the platform and waits for it to exit. Succeeds if none is running.
int down(const Shop& shop) {
  const platform::StateDir state(shop.state);
  if (const absl::Status readable = platform::check_lock_readable(state); !readable.ok())
    return terminal::fail(readable);
  const std::optional<pid_t> pid = platform::running_supervisor(state);
  if (!pid.has_value()) {
    std::string text = "no platform is running in " + state.path().string();
    if (std::error_code ignored; !std::filesystem::exists(state.path(), ignored))
      text += std::string("\nFor a shop that 'up' did not start, ") + kDownAlternative;
    return shop.print(json::Object{{"was_running", false}}, text);
  }
  // If a container shares the folder, the lock holds a pid from the container's PID namespace.
  if (!platform::name_of_process(*pid).starts_with("bookstore"))
    return terminal::fail(
        "the platform in " + state.path().string() +
        " is not visible from this shell; it may be running in another container");
  const platform::Fd process = platform::open_pidfd(*pid);
  if (kill(*pid, SIGTERM) != 0 && errno == EPERM)
    return terminal::fail("the platform belongs to another user (process " + std::to_string(*pid) +
                          ")");
  kill(*pid, SIGCONT);  // A stopped process would not handle the signal.
  pollfd event{process.get(), POLLIN, 0};
  if (process.open() && poll(&event, 1, kSilentWaitMs) == 0)
    terminal::Console(shop.as_json ? stderr : stdout)
        .line("still stopping; PostgreSQL's last checkpoint can take minutes on a slow disk");
  if (process.open() && poll(&event, 1, kStopTimeoutMs) == 0)
    return terminal::fail("process " + std::to_string(*pid) +
                          " did not stop in time; check './bookstore logs'");
  return shop.print(json::Object{{"was_running", true}}, "stopped");
}

constexpr char kStoredGroup[] = "Options that are stored in DIR/bookstore.toml for later starts";

using OptionKind = process::OptionType::Kind;

std::string lasting_help(const configuration::TableOption& option) {
  std::string help = option.help;
  if (option.type.kind == OptionKind::kList) help += "; repeatable";
  return *option.default_value == '\0' ? help : help + " (default: " + option.default_value + ")";
}

// Records the option in `options.changes`. Invalid values are usage errors.
void add_lasting_option(CLI::App& command, const configuration::TableOption& option,
                        platform::PlatformOptions& options) {
  const std::string name = option.name;
  const auto record = [&options, &option, name](std::vector<std::string> values) {
    if (option.type.kind == OptionKind::kList) std::erase(values, "none");
    const bool is_folder = name == "backup-repository" && values.front().find(':') == name.npos;
    if ((option.type.is_path() || is_folder) && !values.front().empty())
      values = {std::filesystem::absolute(values.front()).string()};
    validate_setting(name, values);
    // Without --own-model, --model only locates the pinned model, which is not a setting.
    if (name == "model" && !options.own_model)
      options.model = values.front();
    else
      options.changes[name] = std::move(values);
  };
  CLI::Option* added = nullptr;
  if (option.type.kind == OptionKind::kFlag) {
    added = command.add_flag_function("--" + name + ",!--no-" + name, [record](int64_t count) {
      record({count > 0 ? "true" : "false"});
    });
  } else if (option.type.kind == OptionKind::kList) {
    added = command.add_option_function<std::vector<std::string>>("--" + name, record)
                ->allow_extra_args(false);
  } else {
    added = command.add_option_function<std::string>(
        "--" + name, [record](const std::string& value) { record({value}); });
  }
  added->type_name(option.type.value_name)->description(lasting_help(option))->group(kStoredGroup);
  if (name == "failure-policy") added->envname("BOOKSTORE_FAILURE_POLICY");
}

void add_set_and_unset(CLI::App& command, platform::SettingChanges& changes) {
  const auto set = [&changes](const std::vector<std::string>& assignments) {
    for (const std::string& assignment : assignments) {
      const size_t equals = assignment.find('=');
      if (equals == std::string::npos || assignment.find('.') > equals)
        throw CLI::ValidationError("--set", "expected SERVICE.NAME=VALUE");
      changes[assignment.substr(0, equals)] = std::vector{assignment.substr(equals + 1)};
    }
  };
  const auto unset = [&changes](const std::vector<std::string>& names) {
    for (const std::string& name : names)
      if (!changes.emplace(name, std::nullopt).second && changes[name].has_value())
        throw CLI::ValidationError("--unset", name + " is also given a value");
  };
  command
      .add_option_function<std::vector<std::string>>(
          "--set", set, "option of a service, e.g. orchestrator.connections=4096 (repeatable)")
      ->allow_extra_args(false)
      ->type_name("SERVICE.NAME=VALUE")
      ->group(kStoredGroup);
  command
      .add_option_function<std::vector<std::string>>(
          "--unset", unset,
          "restore an option's default, e.g. model or orchestrator.connections (repeatable)")
      ->allow_extra_args(false)
      ->type_name("NAME")
      ->group(kStoredGroup);
}

void add_up_options(CLI::App& command, platform::PlatformOptions& options) {
  // CLI11 handles options in the order of their declaration, and --model depends on this one.
  command.add_flag("--own-model", options.own_model,
                   "allow a --model other than the pinned one, and store it");
  for (const configuration::TableOption& option : configuration::option_table())
    if (option.belongs_to(configuration::kUp)) add_lasting_option(command, option, options);
  add_set_and_unset(command, options.changes);
  command
      .add_option("--multilingual-model", options.multilingual_model,
                  "folder of the model for --multilingual (default: the downloaded one)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command.add_option("--owner", options.owner, "stop the platform when this process exits")
      ->check(CLI::PositiveNumber)
      ->type_name("PID");
  command.add_flag(
      "--fault-injection", options.fault_injection,
      "enable fault injection (kill, freeze, partition, slow down) at /console/faults; "
      "do not use in production");
  command.add_flag("--restoring", options.restoring, "set by 'restore'")->group("");
  command.add_flag("--moved", options.moved,
                   "confirm that this state folder was moved or replaces the original, so that it "
                   "may use the original's database");
  command.add_flag("--reset-key", options.reset_key,
                   "continue with a new platform key after the key was lost; earlier idempotency "
                   "keys and customer tokens stop working");
}

}  // namespace

void validate_setting(const std::string& name, const std::vector<std::string>& values) {
  if (const std::string error = platform::setting_error(name, values); !error.empty())
    throw CLI::ValidationError("--" + name, error);
}

void add_up(CommandLine& line) {
  auto& options = line.make<platform::PlatformOptions>();
  auto& detach = line.make<bool>();
  CLI::App* const command = line.add("up", kState, [&](Shop& shop) {
    options.state = shop.state;
    options.default_state = !line.has_option("state");
    return up(options, detach);
  });
  command->add_flag("--detach", detach,
                    "run in the background; return once all services are ready");
  add_up_options(*command, options);
  command->footer(
      "./bookstore first installs and builds anything missing, and prints the URLs when the\n"
      "platform is ready. Without --detach, press Ctrl-C to stop it.\n"
      "It also accepts --toolchain debian|conda (Debian's packages, or a private conda-forge\n"
      "environment), --no-install and --accept-pgvector VERSION.\n"
      "To run a second platform, use a different --state and --http. Its other ports are chosen\n"
      "automatically and written to DIR/endpoints.json.\n"
      "Multiple orchestrators use consecutive ports, starting at --http. They share orders and\n"
      "idempotency keys, so a client can use any of them.");
}

void add_down(CommandLine& line) {
  line.add("down", kState | kJson, down);
}

}  // namespace bookstore::cli
