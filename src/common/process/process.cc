#include "process/process.h"

#include <pthread.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <mutex>

#include "absl/strings/str_cat.h"
#include "base/backoff.h"
#include "base/concurrency/liveness.h"
#include "base/status.h"
#include "http/address.h"
#include "http/router.h"
#include "http/server.h"
#include "otlp/exporter.h"
#include "process/command_line.h"
#include "process/health_routes.h"
#include "process/policy_options.h"
#include "process/transport_options.h"
#include "process/version.h"
#include "telemetry/descriptors.h"
#include "telemetry/throttle.h"

// Options for jemalloc, which every service links; it reads them before main(). libc's malloc
// retains peak memory, so a small process would double in size over days. With these options freed
// memory is returned within 50 ms. A single arena and small thread caches let all gRPC threads
// reuse each other's freed memory.
extern "C" [[gnu::visibility("default")]] const char* const malloc_conf;
const char* const malloc_conf =
    "narenas:1,background_thread:true,dirty_decay_ms:50,muzzy_decay_ms:0,"
    "tcache_max:256,tcache_nslots_small_max:8";

namespace bookstore::process {
namespace {

constexpr base::DurationMs kDrainMs = 10'000;
constexpr base::Backoff kStartupBackoff{.initial_ms = 50, .max_ms = 1'000};
constexpr int kMetricsPortOffset = 1'000;
constexpr int kExitFailed = 1;

sigset_t stop_signals() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGINT);
  return set;
}

// Blocks until a stop signal arrives and returns its number, or returns 0 at `deadline`. Flushes
// throttled log lines every second, and resets systemd's watchdog unless the process hangs.
int wait_for_stop(const base::Clock& clock, std::optional<base::Deadline> deadline = {}) {
  const sigset_t signals = stop_signals();
  for (;;) {
    const base::DurationMs pause_ms =
        deadline ? std::clamp<base::DurationMs>(deadline->remaining_ms(clock), 0, 1'000) : 1'000;
    const timespec pause{.tv_sec = pause_ms / 1'000, .tv_nsec = pause_ms % 1'000 * 1'000'000};
    const int signal_number = sigtimedwait(&signals, nullptr, &pause);
    if (signal_number > 0) return signal_number;
    if (pause_ms == 0) return 0;
    telemetry::flush_throttled(telemetry::FlushScope::kExpired);
    if (std::getenv("WATCHDOG_USEC") != nullptr && base::liveness_failure().empty())
      notify_service_manager("WATCHDOG=1");
  }
}

// A line break would start another assignment of the notification protocol.
void notify_status(std::string text) {
  std::ranges::replace(text, '\n', ' ');
  notify_service_manager("STATUS=" + text);
}

// Raises the soft open-file limit. At the usual default of 1,024, HTTP connections could use up the
// descriptors needed for the database and other services.
void raise_open_file_limit() {
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return;
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
}

void export_build_info(telemetry::Registry& metrics, const std::string& program) {
  metrics
      .gauge("bookstore_build_info", "Always 1. The labels identify the program and its build.",
             {{"program", program}, {"version", release()}, {"revision", revision()}})
      .set(1);
}

void monitor_descriptors(Readiness& readiness) {
  readiness.add_required_warning("file descriptors", []() -> base::HealthIssue {
    if (!telemetry::descriptors_exhausted()) return {};
    return {"descriptors_exhausted",
            absl::StrCat(telemetry::open_descriptors(), " of ", telemetry::descriptor_limit(),
                         " file descriptors are in use, so new connections may be rejected: find "
                         "the clients with 'ss -tnp', or raise the limit ('ulimit -Hn')")};
  });
}

// Metrics must not be exposed more widely than the service, and never to the public.
std::string default_metrics_listen(const std::string& listen, bool public_http) {
  const auto address = http::parse_address(listen);
  if (!address) return "127.0.0.1:0";
  const int port = address->port == 0 ? 0 : (address->port + kMetricsPortOffset) % 65'536;
  if (public_http) return "127.0.0.1:" + std::to_string(port);
  const bool ipv6 = address->host.find(':') != std::string::npos;
  return (ipv6 ? "[" + address->host + "]" : address->host) + ":" + std::to_string(port);
}

}  // namespace

class Process::Impl {
 public:
  Impl(Program program_in, int argc_in, const char* const* argv_in)
      : program(std::move(program_in)), argc(argc_in), argv(argv_in) {}

  // Its checks and metrics refer to objects of main(), which are destroyed before the Process.
  void stop_listener() {
    if (server) server->shutdown(base::Deadline::at(0));
  }
  std::string failure() {
    const std::lock_guard lock(mutex);
    return stop_reason;
  }

  Program program;
  const int argc;
  const char* const* const argv;
  TransportOptions transport;
  PolicyOptions policy;

  base::SystemClock clock;
  base::SystemRandom random;
  telemetry::Registry metrics;
  std::unique_ptr<otlp::Exporter> span_exporter;  // null if tracing is off
  Readiness readiness;
  http::Router router;
  std::unique_ptr<http::Server> server;

  std::mutex mutex;  // guards stop_reason
  std::string stop_reason;
};

Process::Process(Program program, int argc, const char* const* argv)
    : impl_(std::make_unique<Impl>(std::move(program), argc, argv)) {
  const sigset_t signals = stop_signals();
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  signal(SIGPIPE, SIG_IGN);
  signal(SIGHUP,
         SIG_IGN);  // It usually requests a reload, but files are reloaded when they change.
  raise_open_file_limit();
  impl_->readiness.set("process", "starting");
}

Process::~Process() = default;

std::optional<int> Process::parse() {
  // Disables core dumps. Several services hold card numbers briefly, and gRPC's buffers for longer;
  // they must not reach an unprotected file (docs/adr/0022).
  prctl(PR_SET_DUMPABLE, 0);
  if (const auto exit_code = parse_command_line(impl_->program, impl_->argc, impl_->argv))
    return exit_code;
  telemetry::init_log(impl_->program.name, *telemetry::parse_level(options().text("log-level")));
  telemetry::log(telemetry::Level::kInfo, "started",
                 {{"version", version()}, {"options", options().summary()}});
  for (const std::string& name : impl_->program.unknown_variables)
    telemetry::log(telemetry::Level::kWarning, "variable_unknown", {{"name", name}});
  if (const auto status = impl_->transport.apply(impl_->program, impl_->clock); !status.ok())
    return fail(status);
  impl_->transport.add_monitoring(impl_->readiness, metrics(), impl_->clock);
  monitor_descriptors(impl_->readiness);
  export_build_info(metrics(), impl_->program.name);
  if (const auto status = impl_->policy.apply(options()); !status.ok()) return fail(status);
  PolicyOptions::add_monitoring(impl_->readiness, metrics());
  auto exporter =
      otlp::start_exporter(impl_->program.name, version(), listen(), clock(), metrics());
  if (!exporter.ok()) return fail(exporter.status());
  impl_->span_exporter = *std::move(exporter);
  return std::nullopt;
}

const Options& Process::options() const {
  return impl_->program.options;
}
std::string Process::listen() const {
  return options().text("listen");
}
base::Clock& Process::clock() {
  return impl_->clock;
}
base::Random& Process::random() {
  return impl_->random;
}
telemetry::Registry& Process::metrics() {
  return impl_->metrics;
}
Readiness& Process::readiness() {
  return impl_->readiness;
}

void Process::set_ready(bool ready, std::string reason) {
  if (reason.empty()) reason = "not ready";
  impl_->readiness.set("process", ready ? "" : reason);
  notify_status(ready ? "serving on " + listen() : reason);
  if (ready) notify_service_manager("READY=1");
}

absl::Status Process::start() {
  std::string metrics_listen = options().text("metrics-listen");
  if (metrics_listen.empty())
    metrics_listen = default_metrics_listen(listen(), impl_->program.public_http);
  add_health_routes(impl_->router, impl_->readiness, impl_->metrics);
  impl_->server = std::make_unique<http::Server>(
      http::Server::Config{.listen = metrics_listen,
                           .reuse_port = options().flag("reuse-port"),
                           .max_connections = 64},
      impl_->router, impl_->clock, impl_->random);
  const auto port = impl_->server->start();
  if (!port.ok()) return port.status();
  telemetry::log(telemetry::Level::kInfo, "metrics_listening", {{"port", std::to_string(*port)}});
  return absl::OkStatus();
}

bool Process::wait_until(std::string check_name, const std::function<absl::Status()>& attempt) {
  for (int64_t retry = 0;; ++retry) {
    const absl::Status status = attempt();
    if (status.ok()) break;
    const std::string reason = base::str(status.message());
    impl_->readiness.set(check_name, reason);
    notify_status(absl::StrCat("waiting for ", check_name, ": ", reason));
    telemetry::Throttle("startup_waiting", check_name, 10'000)
        .log(telemetry::Level::kWarning, {{"check", check_name}, {"reason", reason}});
    const auto until = base::Deadline::after(clock(), kStartupBackoff.delay_ms(retry));
    if (const int signal_number = wait_for_stop(clock(), until); signal_number != 0) {
      telemetry::log(telemetry::Level::kInfo, "stopping", {{"reason", strsignal(signal_number)}});
      impl_->stop_listener();
      return false;
    }
  }
  impl_->readiness.remove(check_name);
  return true;
}

int Process::fail(const absl::Status& status) {
  impl_->stop_listener();
  std::fprintf(stderr, "%s: %s\n", impl_->program.name.c_str(),
               base::str(status.message()).c_str());
  return kExitFailed;
}

void Process::stop(std::string reason) {
  {
    const std::lock_guard lock(impl_->mutex);
    if (impl_->stop_reason.empty()) impl_->stop_reason = std::move(reason);
  }
  kill(getpid(), SIGTERM);
}

int Process::run_until_stopped(const std::function<void(base::Deadline)>& drain,
                               const std::function<void()>& stopping) {
  const int signal_number = wait_for_stop(clock());
  const std::string reason = impl_->failure();
  telemetry::log(reason.empty() ? telemetry::Level::kInfo : telemetry::Level::kError, "stopping",
                 {{"reason", reason.empty() ? strsignal(signal_number) : reason}});
  set_ready(false, "stopping");
  notify_service_manager("STOPPING=1");
  if (stopping) stopping();
  if (reason.empty() && options().duration_ms("shutdown-delay") > 0)
    wait_for_stop(clock(), base::Deadline::after(clock(), options().duration_ms("shutdown-delay")));
  // Restores the default action, so that another signal terminates the process immediately.
  const sigset_t signals = stop_signals();
  pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
  const base::SteadyMs start_ms = impl_->clock.steady_ms();
  const base::Deadline deadline = base::Deadline::at(start_ms + kDrainMs);
  drain(deadline);
  if (impl_->server) impl_->server->shutdown(deadline);
  telemetry::flush_throttled(telemetry::FlushScope::kAll);
  telemetry::log(telemetry::Level::kInfo, "drained",
                 {{"ms", std::to_string(impl_->clock.steady_ms() - start_ms)}});
  return impl_->failure().empty() ? 0 : kExitFailed;
}

namespace {

// Returns 0 or an errno value. A leading '@' in `path` selects the abstract namespace.
int send_datagram(std::string_view path, std::string_view text) {
  sockaddr_un address{.sun_family = AF_UNIX};
  if (path.size() >= sizeof address.sun_path) return ENAMETOOLONG;
  path.copy(address.sun_path, path.size());
  if (path.starts_with('@')) address.sun_path[0] = '\0';
  const int socket_fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket_fd < 0) return errno;
  const timeval timeout{.tv_sec = 5};
  setsockopt(socket_fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
  const ssize_t sent = sendto(socket_fd, text.data(), text.size(), MSG_NOSIGNAL,
                              reinterpret_cast<const sockaddr*>(&address), length);
  const int error = sent < 0 ? errno : 0;
  close(socket_fd);
  return error;
}

}  // namespace

void notify_service_manager(std::string_view state) {
  const char* const path = std::getenv("NOTIFY_SOCKET");
  if (path == nullptr || *path == '\0') return;
  if (const int error = send_datagram(path, state); error != 0) {
    telemetry::Throttle("notification_failed", "", 60'000)
        .log(telemetry::Level::kWarning, {{"socket", path}, {"reason", std::strerror(error)}});
  }
}

}  // namespace bookstore::process
