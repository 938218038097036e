#include "platform/platform.h"

#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "base/file.h"
#include "base/status.h"
#include "contracts/methods.h"
#include "failure_policy/policy_file.h"
#include "going_live/going_live.h"
#include "keys/platform_key.h"
#include "platform/backup/continuous_backup.h"
#include "platform/backup/setup.h"
#include "platform/certificates.h"
#include "platform/cluster_startup.h"
#include "platform/config/config_file.h"
#include "platform/config/settings.h"
#include "platform/fault_injection/proxy_wiring.h"
#include "platform/isolation/ownership.h"
#include "platform/os/ports.h"
#include "platform/postgres/database_checks.h"
#include "platform/postgres/schema.h"
#include "platform/postgres/server_check.h"
#include "platform/postgres/service_roles.h"
#include "platform/state/executor_folders.h"
#include "platform/state/install_paths.h"
#include "platform/state/original_folder.h"
#include "platform/supervisor/status_file.h"
#include "platform/wait_ready.h"
#include "rpc/client.h"
#include "telemetry/log.h"

namespace bookstore::platform {
namespace {

constexpr base::DurationMs kDatabaseTimeoutMs = 60'000;
constexpr base::DurationMs kServiceStartTimeoutMs = 60'000;
constexpr base::DurationMs kVectorsTimeoutMs = 300'000;
constexpr base::DurationMs kProbeTimeoutMs = 1'000;
constexpr base::DurationMs kPortWaitTimeoutMs = 5'000;
constexpr base::DurationMs kFirstBackupWaitMs = 300'000;
constexpr base::DurationMs kLastArchiveWaitMs = 15'000;

// Returns the service's port in the previous run. "fraud" and "fraud-1" count as the same service.
std::optional<uint16_t> previous_port(const std::map<std::string, uint16_t>& last,
                                      const std::string& name) {
  for (const std::string& candidate :
       {name, name + "-1", std::string(absl::StripSuffix(name, "-1"))}) {
    if (const auto found = last.find(candidate); found != last.end()) return found->second;
  }
  return std::nullopt;
}

absl::Status prepare_trial_mode(const std::string& database, terminal::Console& console,
                                const base::Clock& clock) {
  postgres::Pool pool({.conninfo = database, .connections_max = 1}, clock);
  BOOKSTORE_RETURN_IF_ERROR(going_live::check_trial_mode(pool));
  return load_sample_catalogue(database, console, clock);
}

}  // namespace

Platform::Platform(PlatformOptions options, terminal::Console& console, StopSignal& stop)
    : options_(std::move(options)),
      state_(options_.state),
      console_(console),
      stop_(stop),
      started_ms_(clock_.steady_ms()) {}

Platform::~Platform() {
  stop();
}

absl::Status Platform::start() {
  endpoints_.failure_policy = options_.failure_policy.string();
  endpoints_.database = options_.database == kPrivateDatabase ? "" : options_.database;
  endpoints_.database_is_external = !endpoints_.database.empty();
  BOOKSTORE_RETURN_IF_ERROR(check_folder_schema(state_));
  // Validate first, so that a rejected start does not leave a new state folder behind.
  BOOKSTORE_RETURN_IF_ERROR(check_policy());
  BOOKSTORE_RETURN_IF_ERROR(check_backup_options(options_.settings, state_));
  BOOKSTORE_ASSIGN_OR_RETURN(payments_summary_,
                             check_selling_options(options_.settings, clock_.wall_ms()));
  if (!std::filesystem::exists(state_.path())) BOOKSTORE_RETURN_IF_ERROR(check_http_ports());
  BOOKSTORE_RETURN_IF_ERROR(lock_state_folder());
  BOOKSTORE_RETURN_IF_ERROR(choose_endpoints());
  BOOKSTORE_RETURN_IF_ERROR(configure_transport());
  BOOKSTORE_RETURN_IF_ERROR(start_database());
  BOOKSTORE_RETURN_IF_ERROR(
      ensure_platform_key(state_, endpoints_.database, options_.reset_key, console_, stop_));
  BOOKSTORE_RETURN_IF_ERROR(keys::create_key_file(state_.fraud_key_file()));
  BOOKSTORE_RETURN_IF_ERROR(migrate_schema(endpoints_.database, console_, clock_).status());
  BOOKSTORE_RETURN_IF_ERROR(create_service_roles());
  BOOKSTORE_RETURN_IF_ERROR(is_live_mode(options_.settings)
                                ? prepare_live_mode()
                                : prepare_trial_mode(endpoints_.database, console_, clock_));
  BOOKSTORE_RETURN_IF_ERROR(start_backup());
  BOOKSTORE_RETURN_IF_ERROR(start_services());
  start_watchdog();
  BOOKSTORE_RETURN_IF_ERROR(update_config(state_, options_.changes));
  if (backup_) wait_for_backup();
  return wait_for_vectors();
}

absl::Status Platform::prepare_live_mode() {
  const auto value = [&](const std::string& name) {
    const auto found = options_.settings.find(name);
    return found == options_.settings.end() ? "" : found->second.front();
  };
  postgres::Pool pool({.conninfo = endpoints_.database, .connections_max = 1}, clock_);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto changes,
      going_live::prepare(pool, {value("shop-name"), value("public-url"), value("smtp-url")}));
  for (const std::string& change : changes) console_.line(change);
  return absl::OkStatus();
}

absl::Status Platform::check_policy() const {
  const auto policy = failure_policy::read_failure_policy(endpoints_.failure_policy_file());
  if (policy.ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(base::str(policy.status().message()) +
                                    "; fix the file, or pass another with --failure-policy FILE");
}

absl::Status Platform::lock_state_folder() {
  BOOKSTORE_RETURN_IF_ERROR(state_.create());
  BOOKSTORE_ASSIGN_OR_RETURN(lock_, StateLock::take(state_));
  BOOKSTORE_RETURN_IF_ERROR(check_original_folder(state_, endpoints_.database, options_.moved));
  // Creates the file before endpoints.json describes this run, which may still fail.
  BOOKSTORE_RETURN_IF_ERROR(update_config(state_, {}));
  BOOKSTORE_RETURN_IF_ERROR(ensure_key_file(state_.admin_token_file()));
  logs_ = std::make_unique<LogCollector>(state_.logs());
  supervisor_ = std::make_unique<Supervisor>(*logs_, clock_, random_);
  start_status_writer();
  if (options_.fault_injection) {
    fault_proxy_ = std::make_unique<FaultProxy>(make_caller_resolver(*supervisor_));
    fault_injector_ = std::make_unique<FaultInjector>(*supervisor_, *fault_proxy_, clock_);
  }
  return absl::OkStatus();
}

absl::Status Platform::check_http_ports() const {
  const int last = options_.http_port + options_.orchestrators - 1;
  const std::string range_hint =
      options_.orchestrators == 1
          ? ""
          : " (" + std::to_string(options_.orchestrators) + " consecutive ports are needed)";
  if (last > 65'535)
    return absl::InvalidArgumentError("--http " + std::to_string(options_.http_port) +
                                      " is too high" + range_hint);
  const base::Deadline deadline = base::Deadline::after(clock_, kPortWaitTimeoutMs);
  for (int port = options_.http_port; port <= last; ++port) {
    if (const absl::Status free = wait_for_port(static_cast<uint16_t>(port), clock_, deadline);
        !free.ok())
      return absl::Status(free.code(), base::str(free.message()) +
                                           "; stop it or choose another port with --http PORT" +
                                           range_hint);
    if (options_.listen_host == "localhost") continue;
    if (const absl::Status usable =
            check_listen_address(options_.listen_host, static_cast<uint16_t>(port));
        !usable.ok())
      return absl::Status(usable.code(),
                          base::str(usable.message()) + "; choose another --listen or --http");
  }
  return absl::OkStatus();
}

absl::Status Platform::choose_endpoints() {
  BOOKSTORE_RETURN_IF_ERROR(check_http_ports());
  endpoints_.http_port = options_.http_port;
  endpoints_.listen_host = options_.listen_host;
  endpoints_.orchestrators = options_.orchestrators;
  endpoints_.precision = options_.precision;
  std::error_code missing;  // leaves the path empty
  if (options_.multilingual)
    endpoints_.multilingual_model =
        std::filesystem::canonical(options_.multilingual_model, missing);
  std::set<uint16_t> reserved;
  for (int instance = 1; instance <= options_.orchestrators; ++instance)
    reserved.insert(endpoints_.http_port_of(instance));
  endpoints_.key_file = state_.key_file().string();
  endpoints_.admin_token_file = state_.admin_token_file().string();
  // Reuse the previous run's ports if they are free, so that saved addresses stay valid.
  const auto last = read_endpoints(state_.endpoints());
  const int before = last.ok() ? last->executors() : 0;
  target_executors_ = options_.executors != 0 ? options_.executors
                      : before != 0           ? before
                                              : kDefaultExecutors;
  // Members that are about to be removed must also run, so they need ports too.
  const std::map<std::string, uint16_t> defaults = default_ports(
      {.executors = std::max(before, target_executors_), .checkers = options_.checkers});
  if (last.ok() && !last->grpc.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(reuse_previous_ports(last->grpc, defaults, reserved));
  } else if (options_.default_state) {
    BOOKSTORE_ASSIGN_OR_RETURN(endpoints_.grpc, choose_ports(defaults, random_, reserved));
    if (endpoints_.grpc != defaults)
      console_.line("the default ports are in use; using free ports instead");
  } else {
    BOOKSTORE_ASSIGN_OR_RETURN(endpoints_.grpc, choose_free_ports(defaults, random_, reserved));
  }
  for (const auto& [name, port] : endpoints_.grpc)
    reserved.insert({port, static_cast<uint16_t>(port + kMetricsPortOffset)});
  BOOKSTORE_ASSIGN_OR_RETURN(
      endpoints_.orchestrator_metrics,
      choose_metrics_ports(options_.http_port, options_.orchestrators, random_, reserved));
  return absl::OkStatus();
}

absl::Status Platform::reuse_previous_ports(const std::map<std::string, uint16_t>& last,
                                            const std::map<std::string, uint16_t>& defaults,
                                            std::set<uint16_t> reserved) {
  std::map<std::string, uint16_t> known, fresh;
  for (const auto& [name, port] : defaults) {
    const std::optional<uint16_t> before = previous_port(last, name);
    (before ? known : fresh)[name] = before.value_or(port);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(endpoints_.grpc, choose_ports(known, random_, reserved));
  if (endpoints_.grpc != known)
    console_.line(
        "a port of the previous run is in use; the services get new gRPC and metrics ports");
  for (const auto& [name, port] : endpoints_.grpc) {
    reserved.insert({port, static_cast<uint16_t>(port + kMetricsPortOffset)});
  }
  BOOKSTORE_ASSIGN_OR_RETURN(fresh, choose_ports(fresh, random_, reserved));
  endpoints_.grpc.merge(fresh);
  return absl::OkStatus();
}

absl::Status Platform::configure_transport() {
  BOOKSTORE_ASSIGN_OR_RETURN(runtime_, RuntimeFolder::create(state_));
  isolation_.emplace(state_, runtime_->path(), clock_);
  if (options_.tls) {
    endpoints_.certificates = state_.certificates().string();
    BOOKSTORE_RETURN_IF_ERROR(ensure_certificates(endpoints_.certificates, clock_));
  } else if (options_.fault_injection) {
    console_.line(
        "WARNING: with --fault-injection the services use plaintext TCP, so every local user can "
        "call them; do not enter real cards");
  } else {
    endpoints_.sockets = runtime_->path().string();
  }
  use_transport(endpoints_, "operator");
  return absl::OkStatus();
}

absl::Status Platform::check_external_database() {
  if (!options_.changes.contains("database"))
    console_.line(
        "using the previous run's database; to change it, pass '--database URL' or '--database "
        "private'");
  const base::Deadline deadline = base::Deadline::after(clock_, kDatabaseTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const ServerReport report,
      inspect_server(endpoints_.database, {.service_roles = true}, clock_, deadline));
  // A former primary also lacks its standby, and the advice to run without one would be wrong.
  if (report.errors.empty() || report.commits_blocked) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        timeline_watch_,
        TimelineWatch::start(endpoints_.database, state_.path(), clock_, deadline));
  }
  BOOKSTORE_RETURN_IF_ERROR(report.enforce(console_));
  BOOKSTORE_RETURN_IF_ERROR(check_external_shop(state_, endpoints_.database, clock_, deadline));
  return ensure_vector_extension(endpoints_.database, clock_, deadline);
}

absl::Status Platform::start_database() {
  if (endpoints_.database_is_external) {
    BOOKSTORE_RETURN_IF_ERROR(check_external_database());
    return record_database();
  }
  std::error_code ignored;
  if (!std::filesystem::exists(state_.database() / "data" / "PG_VERSION", ignored))
    BOOKSTORE_RETURN_IF_ERROR(check_no_executor_logs(
        state_, "the database in " + state_.database().string() + " is missing"));
  BOOKSTORE_ASSIGN_OR_RETURN(postgres_, EmbeddedPostgres::prepare(state_, {}));
  if (!postgres_->warning().empty()) console_.line(postgres_->warning());
  if (isolation_->group().ok())
    BOOKSTORE_RETURN_IF_ERROR(allow_search(postgres_->socket_folder(), *isolation_->group()));
  ServiceSpec server = postgres_->service(clock_);
  if (options_.settings.contains("backup-repository"))
    BOOKSTORE_RETURN_IF_ERROR(configure_backup(server));
  supervisor_->start(std::move(server));
  started_.push_back({"postgres"});
  BOOKSTORE_RETURN_IF_ERROR(wait_for_postgres(*postgres_, *supervisor_, *logs_, stop_, clock_,
                                              base::Deadline::after(clock_, kCheckpointTimeoutMs),
                                              &console_));
  const base::Deadline deadline = base::Deadline::after(clock_, kDatabaseTimeoutMs);
  BOOKSTORE_RETURN_IF_ERROR(postgres_->provision(clock_, deadline));
  endpoints_.database = postgres_->shop_url();
  BOOKSTORE_RETURN_IF_ERROR(check_server(endpoints_.database, {}, console_, clock_));
  BOOKSTORE_RETURN_IF_ERROR(check_embedded_shop(state_, endpoints_.database, clock_, deadline));
  return record_database();
}

absl::Status Platform::configure_backup(ServiceSpec& server) {
  const LocalServer local{.data = postgres_->data(),
                          .socket_folder = postgres_->socket_folder(),
                          .user = server.child.user};
  BOOKSTORE_ASSIGN_OR_RETURN(const Repository repository,
                             set_up_repository(options_.settings, local, state_.passphrase_file(),
                                               console_, [this] { return stop_.requested(); }));
  for (const std::string& setting : repository.archive_settings())
    server.child.argv.insert(server.child.argv.end(), {"-c", setting});
  server.stop_grace_ms = kLastArchiveWaitMs;  // see stop_backup()
  backup_ = std::make_unique<ContinuousBackup>(
      repository, "bookstore", [this] { return collect_state_files(state_, options_.settings); });
  return absl::OkStatus();
}

absl::Status Platform::start_backup() {
  if (backup_) return backup_->start();
  return clear_backup_report(endpoints_.database, clock_,
                             base::Deadline::after(clock_, kDatabaseTimeoutMs));
}

void Platform::wait_for_backup() {
  console_.line("bringing the backup repository up to date");
  const base::Deadline deadline = base::Deadline::after(clock_, kFirstBackupWaitMs);
  const BackupReport report =
      backup_->flush([&] { return stop_.wait_ms(100) || deadline.passed(clock_); });
  backup_warning_ = report.recoverable_ms || !report.problem.empty()
                        ? report.detail
                        : "the first base backup continues in the background; './bookstore status' "
                          "shows its result";
}

// A stopping server waits for its archiver, so its grace period is short in case the repository
// hangs. The slow part of a shutdown, the checkpoint, therefore runs first. WAL that is still
// queued is archived after the next start.
void Platform::stop_backup() {
  backup_.reset();
  const auto server = postgres::Connection::open(postgres_->url("postgres", "postgres"), clock_,
                                                 base::Deadline::after(clock_, kLastArchiveWaitMs));
  if (!server.ok()) return;
  const base::Deadline deadline = base::Deadline::after(clock_, kCheckpointTimeoutMs);
  (*server)->run("SET statement_timeout = 0; CHECKPOINT", deadline).IgnoreError();
}

// A database that has passed its checks is stored before the other options: from here on the
// executors may use it, even if the start fails.
absl::Status Platform::record_database() {
  if (const auto change = options_.changes.find("database"); change != options_.changes.end())
    BOOKSTORE_RETURN_IF_ERROR(update_config(state_, {*change}));
  return write_endpoints(state_.endpoints(), endpoints_);
}

// The owner of an external database may be unable to create roles. The shop then still starts.
absl::Status Platform::create_service_roles() {
  auto roles = ensure_service_roles(
      state_, postgres_ ? postgres_->url("postgres", "bookstore") : endpoints_.database, clock_,
      base::Deadline::after(clock_, kDatabaseTimeoutMs));
  if (roles.ok()) endpoints_.service_databases = std::move(*roles);
  if (roles.ok() || postgres_ || !absl::IsPermissionDenied(roles.status())) return roles.status();
  console_.line("WARNING: all services use the database owner's role: " +
                base::str(roles.status().message()));
  return absl::OkStatus();
}

absl::Status Platform::start_services() {
  std::error_code ignored;
  const std::filesystem::path model = std::filesystem::absolute(options_.model, ignored);
  for (const auto& group : service_groups(endpoints_)) {
    std::vector<std::string>& names = started_.emplace_back();
    for (const ServiceInstance& service : group) {
      ServiceSpec spec = service_spec(service, endpoints_, state_, model);
      add_derived_options(service, spec.child.argv);
      forward_settings(options_.settings, service.name.substr(0, service.name.find('-')),
                       spec.child);
      if (options_.fault_injection)
        BOOKSTORE_RETURN_IF_ERROR(enable_fault_injection(service, spec.child));
      if (!std::filesystem::exists(spec.child.argv[0]))
        return absl::NotFoundError(spec.child.argv[0] + " is not built");
      BOOKSTORE_RETURN_IF_ERROR(isolation_->confine(service, endpoints_, spec));
      supervisor_->start(std::move(spec));
      names.push_back(service.name);
    }
    if (group.front().binary == "order_executor") {
      BOOKSTORE_RETURN_IF_ERROR(wait_for_cluster());
      continue;
    }
    for (const ServiceInstance& service : group)
      BOOKSTORE_RETURN_IF_ERROR(wait_until_ready(service));
  }
  return absl::OkStatus();
}

// PostgreSQL is not watched: it hangs mostly because of its disk, and a kill adds a crash recovery.
void Platform::start_watchdog() {
  std::map<std::string, uint16_t> ports;
  for (const auto& group : service_groups(endpoints_)) {
    for (const ServiceInstance& service : group)
      ports[service.name] = readiness_port(service, endpoints_);
  }
  const auto has_injected_fault = [this](const std::string& name) {
    return fault_injector_ &&
           std::ranges::any_of(fault_injector_->processes(), [&](const auto& process) {
             return process.service.name == name && process.fault.has_value();
           });
  };
  watchdog_.emplace(*supervisor_, ports, has_injected_fault, clock_);
}

// Routes a gRPC service through the fault proxy, or gives an orchestrator the address of the fault
// injection server.
absl::Status Platform::enable_fault_injection(const ServiceInstance& service,
                                              SubprocessSpec& child) {
  if (service.default_port == 0) {
    if (fault_server_address_.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(fault_server_address_,
                                 options_.start_fault_server(*fault_injector_, endpoints_));
    }
    child.environment.push_back("BOOKSTORE_FAULT_SERVER=" + fault_server_address_);
    return absl::OkStatus();
  }
  return route_through_proxy(*fault_proxy_, service, endpoints_, random_, child);
}

// Waits for the executor cluster and stops the removed members. Updates the endpoints, so that
// services started later get only the remaining members.
absl::Status Platform::wait_for_cluster() {
  const int members = endpoints_.executors();
  BOOKSTORE_ASSIGN_OR_RETURN(
      cluster_,
      wait_for_executor_cluster(
          endpoints_, target_executors_,
          [this](const std::string& name) { return start_failure(supervisor_->service(name)); },
          stop_, clock_, random_, base::Deadline::after(clock_, kServiceStartTimeoutMs)));
  if (cluster_.state != ClusterAssessment::State::kFormed) {
    if (members > target_executors_)
      cluster_.problems.insert(
          cluster_.problems.begin(),
          absl::StrCat("all ", members, " executors keep running; pass '--executors ",
                       target_executors_, "' again when the cluster is healthy"));
    return absl::OkStatus();
  }
  for (int member = members; member > target_executors_; --member) {
    const std::string name = executor_name(member);
    supervisor_->stop({name});
    std::erase(started_.back(), name);
    BOOKSTORE_RETURN_IF_ERROR(archive_member_folder(state_, member, clock_));
    endpoints_.grpc.erase(name);
    console_.line("removed " + name + " from the executor cluster");
  }
  return members == target_executors_ ? absl::OkStatus()
                                      : write_endpoints(state_.endpoints(), endpoints_);
}

// Adds the options whose values the platform computes, and that service_spec() cannot know.
void Platform::add_derived_options(const ServiceInstance& service,
                                   std::vector<std::string>& argv) const {
  const auto add = [&argv](const std::string& option, const std::string& value) {
    argv.insert(argv.end(), {option, value});
  };
  if (service.binary == "suggestions") {
    if (options_.own_model) argv.push_back("--own-model");
    if (!endpoints_.multilingual_model.empty())
      add("--multilingual-model", endpoints_.multilingual_model);
  }
  if (service.binary == "order_executor")
    add("--bootstrap-expect", std::to_string(target_executors_));
  if (service.binary == "orchestrator") {
    std::vector<std::string> proxies = options_.trusted_proxies;
    if (options_.trust_loopback) proxies.insert(proxies.end(), {"127.0.0.0/8", "::1"});
    add("--trusted-proxies", proxies.empty() ? "none" : absl::StrJoin(proxies, ","));
    if (has_pages()) add("--pages", pages_folder());
  }
  // The other services make no outgoing calls.
  if (service.binary == "orchestrator" || service.binary == "order_executor") {
    add("--failure-policy", endpoints_.failure_policy_file());
    add("--failure-policy-copy", isolation_->folder_of(service, endpoints_) / "last-policy");
  }
}

absl::Status Platform::wait_until_ready(const ServiceInstance& service) {
  const uint16_t port = readiness_port(service, endpoints_);
  const bool closed = cluster_.state == ClusterAssessment::State::kClosed;
  absl::Status ready = wait_for_service(
      service.name, [&] { return has_started(port, closed, clock_); }, *supervisor_, *logs_, stop_,
      clock_, base::Deadline::after(clock_, kServiceStartTimeoutMs));
  if (!absl::IsDeadlineExceeded(ready)) return ready;
  std::string message = base::str(ready.message());
  for (const auto& [check, issue] : failing_checks(port, clock_))
    absl::StrAppend(&message, "\n  failing check ", check, ": ", issue.reason);
  return absl::DeadlineExceededError(message);
}

// Waits while the suggestions service embeds new books. A timeout is not an error: the platform is
// usable and embedding continues in the background.
absl::Status Platform::wait_for_vectors() {
  constexpr uint64_t kAwaitedVectorsMax = 10'000;  // More would take most of the timeout.
  rpc::Client client({.peer = "suggestions", .addresses = {endpoints_.grpc_address("suggestions")}},
                     clock_, random_);
  const base::SteadyMs started_ms = clock_.steady_ms();
  const base::Deadline deadline = base::Deadline::after(clock_, kVectorsTimeoutMs);
  const suggestions::v1::IndexStatusRequest request;
  bool shown = false;
  while (!deadline.passed(clock_)) {
    const auto status =
        client.call_and_wait(contracts::suggestions::kIndexStatus, request,
                             {.deadline = base::Deadline::after(clock_, kProbeTimeoutMs)});
    if (status.ok()) {
      multilingual_in_use_ = status->has_multilingual_indexed();
      const uint64_t indexed = status->indexed() + status->multilingual_indexed();
      const uint64_t total = status->books() * (multilingual_in_use_ ? 2 : 1);
      if (total > indexed + kAwaitedVectorsMax) break;
      const bool done = indexed >= total;
      if (shown || !done)
        console_.progress({.description = "vectors",
                           .done = indexed,
                           .total = total,
                           .elapsed_ms = clock_.steady_ms() - started_ms});
      if (done) return absl::OkStatus();
      shown = true;
    }
    if (stop_.wait_ms(100)) return absl::CancelledError("stopped while starting");
  }
  console_.line("some books have no vector yet; embedding continues in the background");
  return absl::OkStatus();
}

// The files are written on a separate thread, so that a stalled disk does not delay restarts.
// Errors are ignored: on a full disk, `status` shows stale states and the platform keeps running.
void Platform::start_status_writer() {
  status_writer_.start({.thread_name = "status"}, [this](std::stop_token) {
    // After SIGCONT, the supervisor's own time may be about to become stale, so write the present.
    if (const base::WallMs ran_ms = supervisor_->heartbeat_ms();
        std::exchange(seen_heartbeat_ms_, ran_ms) != ran_ms)
      write_heartbeat(state_, clock_.wall_ms()).IgnoreError();
    if (status_changed_.exchange(false) &&
        !write_status_file(state_.status(), {.supervisor = getpid(),
                                             .services = supervisor_->services(),
                                             .allowed_origins = options_.allowed_origins,
                                             .trusted_proxies = options_.trusted_proxies})
             .ok())
      status_changed_ = true;
    return kHeartbeatIntervalMs;
  });
  supervisor_->on_change([this](const std::vector<ServiceView>&) {
    status_changed_ = true;
    status_writer_.wake();
  });
}

void Platform::show_logs() {
  logs_->echo_to(STDOUT_FILENO, console_.coloured());
  // This process's own log lines would otherwise block on the same terminal.
  telemetry::set_log_sink(
      [this](const std::string& line) { note(line.substr(0, line.find('\n'))); });
}

void Platform::note(std::string_view message) {
  logs_->note("supervisor", message);
}

void Platform::stop() {
  if (supervisor_ == nullptr) return;
  watchdog_.reset();
  fault_injector_.reset();  // resumes frozen processes, so that they can handle the stop signal
  for (; !started_.empty(); started_.pop_back()) {
    if (backup_ && started_.size() == 1) stop_backup();
    supervisor_->stop(started_.back());
  }
  fault_proxy_.reset();
  status_writer_.stop();
  supervisor_.reset();
  isolation_.reset();
  runtime_.reset();
  timeline_watch_.reset();
  telemetry::set_log_sink(nullptr);
  logs_.reset();
  if (postgres_.has_value()) postgres_->remove_socket_folder();
  std::error_code ignored;
  std::filesystem::remove(state_.status(), ignored);
  std::filesystem::remove(heartbeat_file(state_), ignored);
  lock_.reset();
}

}  // namespace bookstore::platform
