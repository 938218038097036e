#include <algorithm>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "backup_state/backup_state.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "cli/local/readiness_text.h"
#include "http/client.h"
#include "json/json.h"
#include "keys/platform_key.h"
#include "platform/config/config_file.h"
#include "platform/options.h"
#include "platform/os/procfs.h"
#include "platform/postgres/server_check.h"
#include "platform/service_specs.h"
#include "platform/state/endpoints.h"
#include "platform/supervisor/status_file.h"
#include "postgres/connection.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

// The advice if there is no state folder.
constexpr char kStatusAlternative[] =
    "use 'bookstore cluster why --members HOST:PORT', each service's /readyz, and 'kubectl get "
    "pods', 'docker compose ps' or 'systemctl status'";

constexpr base::DurationMs kStatusProbeTimeoutMs = 1'000;
constexpr base::DurationMs kStatusServerCheckTimeoutMs = 5'000;

struct Row {
  platform::ServiceView view;
  bool ready = false;
  bool hanging = false;          // the process exists, but the probe timed out
  std::string not_ready_reason;  // set if the process is running but not ready
  std::string degraded;          // failing checks of a ready process
  std::string closure;           // why checkout is closed, if this process reports that
  bool closed = false;           // not ready only because checkout is closed
  std::string warning;           // does not affect health
  uint64_t memory_bytes = 0;
  std::string address;
  std::string user;           // empty if there is no process
  uint16_t metrics_port = 0;  // 0 for the database
};

// Summarises the failing checks in a /readyz body: "postgresql: connection refused; executor: …".
// Also sets the row's `closure` and `warning`.
std::string failed_checks(const std::string& body, Row& row) {
  const auto document = json::parse(body);
  const json::Object* object = document.ok() ? document->if_object() : nullptr;
  const json::Value* checks = object != nullptr ? object->if_contains("checks") : nullptr;
  if (checks == nullptr || !checks->is_array()) return "/readyz returned no list of checks";
  std::string failed;
  for (const json::Value& check : checks->get_array()) {
    const json::Object* entry = check.if_object();
    if (entry == nullptr || !entry->contains("reason")) continue;
    if (text_at(check, "/code") == "checkout_closed") row.closure = text_at(check, "/reason");
    if (text_at(check, "/code") == kNoClientAddressCode) {
      row.warning = text_at(check, "/reason");
      continue;
    }
    failed +=
        (failed.empty() ? "" : "; ") + text_at(check, "/name") + ": " + text_at(check, "/reason");
  }
  return failed;
}

void check_readiness(uint16_t port, const base::Clock& clock, Row& row) {
  http::Client client("127.0.0.1", port, clock);
  const auto response =
      client.request("GET", "/readyz", {}, "", base::Deadline::after(clock, kStatusProbeTimeoutMs));
  if (!response.ok()) {
    row.hanging = absl::IsDeadlineExceeded(response.status());
    row.not_ready_reason = "/readyz: " + base::str(response.status().message());
    return;
  }
  const std::string failed = failed_checks(response->body, row);
  if (response->status == 200)
    row.degraded = failed;
  else
    row.not_ready_reason =
        failed.empty() ? absl::StrCat("/readyz returned ", response->status) : failed;
}

// Runs a test query, because a running server may still be recovering or hung.
absl::Status query_database(const std::string& url, const base::Clock& clock) {
  const base::Deadline deadline = base::Deadline::after(clock, kStatusProbeTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(url, clock, deadline));
  return connection->query({"SELECT 1"}, {}, deadline).status();
}

std::optional<platform::ServiceInstance> service_named(const std::string& name,
                                                       const platform::Endpoints& endpoints) {
  for (const auto& group : platform::service_groups(endpoints))
    for (const platform::ServiceInstance& service : group)
      if (service.name == name) return service;
  return std::nullopt;
}

Row inspect_service(const platform::ServiceView& view, const platform::Endpoints& endpoints,
                    const base::Clock& clock) {
  Row row{.view = view, .user = platform::user_of_process(view.pid)};
  if (view.pid > 0) row.memory_bytes = platform::memory_use(view.pid).bytes;
  const std::optional<platform::ServiceInstance> service = service_named(view.name, endpoints);
  const bool database = !service.has_value();
  row.address = database                     ? endpoints.database
                : service->default_port == 0 ? endpoints.http_url(service->instance)
                                             : endpoints.grpc_target(view.name);
  if (!database) row.metrics_port = platform::readiness_port(*service, endpoints);
  if (view.state != platform::ServiceState::kRunning) return row;
  if (database) {
    const absl::Status queried = query_database(endpoints.database, clock);
    row.hanging = absl::IsDeadlineExceeded(queried);
    row.not_ready_reason = base::str(queried.message());
  } else {
    check_readiness(row.metrics_port, clock, row);
  }
  if (row.not_ready_reason.empty() && !database && service->default_port == 0) {
    const absl::Status listener = check_public_listener(endpoints, service->instance, clock);
    row.hanging = absl::IsDeadlineExceeded(listener);
    row.not_ready_reason = base::str(listener.message());
  }
  row.ready = row.not_ready_reason.empty();
  return row;
}

// Returns why checkout is closed, or "" if no process reports that.
std::string closure_reason(const std::vector<Row>& rows) {
  for (const Row& row : rows)
    if (!row.closure.empty()) return row.closure;
  return "";
}

// Returns a row for every process of the platform, including those that have not been started yet.
std::vector<Row> inspect_services(std::vector<platform::ServiceView> views,
                                  const platform::Endpoints& endpoints, const base::Clock& clock) {
  // The supervisor still lists the executors that `up` has removed from the cluster.
  std::erase_if(views, [&](const platform::ServiceView& view) {
    return view.name != "postgres" && !service_named(view.name, endpoints);
  });
  for (const auto& group : platform::service_groups(endpoints))
    for (const platform::ServiceInstance& service : group)
      if (std::ranges::count(views, service.name, &platform::ServiceView::name) == 0)
        views.push_back({.name = service.name, .since_ms = clock.wall_ms()});
  std::vector<Row> rows;
  rows.reserve(views.size());
  for (const platform::ServiceView& view : views)
    rows.push_back(inspect_service(view, endpoints, clock));
  const std::string closure = closure_reason(rows);
  for (Row& row : rows)
    row.closed = row.not_ready_reason == "executor: " + closure && !closure.empty();
  return rows;
}

// The orchestrators warn about an unusable key file too, but only while they are running.
std::string key_issue(const platform::Endpoints& endpoints, pid_t supervisor) {
  std::error_code ignored;
  if (endpoints.key_file.empty() || std::filesystem::exists(endpoints.key_file, ignored)) return "";
  const std::string assignment = absl::StrCat(keys::kPlatformKeyVariable, "=");
  std::ifstream environment(absl::StrCat("/proc/", supervisor, "/environ"));
  for (std::string entry; std::getline(environment, entry, '\0');)
    if (entry.starts_with(assignment) && entry != assignment) return "";
  return "the platform key " + endpoints.key_file +
         " is missing, so orchestrators cannot restart; copy it there from your key backup, with "
         "mode "
         "600";
}

// Reads the database, so that the age is shown even if no orchestrator responds.
backup_state::Assessment read_backup(const platform::StateDir& state, const std::string& url,
                                     const base::Clock& clock) {
  platform::PlatformOptions options;
  options.state = state.path();
  const bool external = platform::load_config(options).ok() &&
                        options.settings["external-backup"] == std::vector<std::string>{"true"};
  postgres::Pool pool({url, 1, kStatusProbeTimeoutMs}, clock);
  return backup_state::assess(
      backup_state::read_report(pool, base::Deadline::after(clock, 2 * kStatusProbeTimeoutMs)),
      external);
}

// Skips an embedded server that is not ready, because its row reports that.
platform::ServerReport inspect_database(const std::vector<Row>& rows,
                                        const platform::Endpoints& endpoints,
                                        const base::Clock& clock) {
  if (std::ranges::any_of(rows,
                          [](const Row& row) { return row.view.name == "postgres" && !row.ready; }))
    return {};
  const auto report = platform::inspect_server(
      endpoints.database, {.service_roles = endpoints.database_is_external, .running = true}, clock,
      base::Deadline::after(clock, kStatusServerCheckTimeoutMs));
  if (report.ok()) return *report;
  return {.errors = {absl::StrCat("not checked (", report.status().message(), ")")}};
}

// Returns one message for each check that failed or could not be run.
std::vector<std::string> status_problems(const std::vector<Row>& rows,
                                         const std::string& supervisor_issue) {
  std::vector<std::string> problems;
  if (!supervisor_issue.empty()) problems.push_back(supervisor_issue);
  for (const Row& row : rows) {
    const std::string& name = row.view.name;
    if (row.view.state != platform::ServiceState::kRunning)
      problems.push_back(name + " is not running");
    else if (row.hanging)
      problems.push_back(absl::StrCat(
          name, " is hanging: process ", row.view.pid, " does not respond; ",
          name == "postgres" ? "see docs/runbook/hanging-process.md" : kHungProcessHint));
    else if (!row.ready && !row.closed)
      problems.push_back(name + " is not ready: " + row.not_ready_reason);
    else if (!row.degraded.empty())
      problems.push_back(name + " is degraded: " + row.degraded);
  }
  if (const std::string closure = closure_reason(rows); !closure.empty())
    problems.push_back("checkout is closed: " + closure);
  return problems;
}

json::Object to_json(const Row& row) {
  return {{"name", row.view.name},
          {"state", platform::name_of(row.view.state)},
          {"ready", row.ready},
          {"hanging", row.hanging},
          {"not_ready_reason", row.not_ready_reason},
          {"degraded", row.degraded},
          {"warning", row.warning},
          {"pid", row.view.pid},
          {"user", row.user},
          {"restarts", row.view.unexpected_exits},
          {"last_exit", row.view.last_exit},
          {"last_error", row.view.last_error},
          {"since", base::format_rfc3339(row.view.since_ms)},
          {"memory_bytes", row.memory_bytes},
          {"address", row.address},
          {"metrics", row.metrics_port == 0
                          ? ""
                          : absl::StrCat("http://127.0.0.1:", row.metrics_port, "/metrics")}};
}

// Describes the allowed CORS origins and trusted proxies that were passed to `up`.
std::string access_summary(const platform::PlatformStatus& platform) {
  std::string origins = absl::StrJoin(platform.allowed_origins, ", ");
  if (origins == "*") origins = "all";
  if (origins.empty()) origins = "none";
  std::string text = "allowed origins: " + origins + " (--allow-origin)";
  if (!platform.trusted_proxies.empty())
    text += "; trusted proxies: " + absl::StrJoin(platform.trusted_proxies, ", ");
  return text;
}

std::string describe_memory(platform::MemoryUse memory) {
  const std::string total = terminal::format_bytes(memory.bytes) + " total memory";
  return memory.proportional
             ? total + " (PSS)"
             : "at most " + total + " (RSS, which counts shared libraries in each service)";
}

std::vector<terminal::Cell> to_cells(const Row& row, base::WallMs now_ms) {
  const bool running = row.view.state == platform::ServiceState::kRunning;
  const std::string state = row.hanging             ? "hanging"
                            : row.closed            ? "closed"
                            : running && !row.ready ? "not ready"
                            : row.ready             ? "ready"
                                        : std::string(platform::name_of(row.view.state));
  return {{row.view.name},
          {state, row.ready ? terminal::Colour::kGreen : terminal::Colour::kRed},
          {row.view.pid > 0 ? std::to_string(row.view.pid) : "-"},
          {row.user.empty() ? "-" : row.user},
          {terminal::format_duration(now_ms - row.view.since_ms)},
          {std::to_string(row.view.unexpected_exits),
           row.view.unexpected_exits > 0 ? terminal::Colour::kYellow : terminal::Colour::kPlain},
          {terminal::format_bytes(row.memory_bytes)},
          {row.metrics_port == 0 ? "-" : std::to_string(row.metrics_port)},
          {row.address}};
}

void print_status(const std::vector<Row>& rows, const std::vector<std::string>& problems,
                  const std::vector<std::string>& database_warnings,
                  const platform::PlatformStatus& platform, const platform::Endpoints& endpoints,
                  const backup_state::Assessment& backup, platform::MemoryUse memory,
                  base::WallMs now_ms) {
  terminal::Console console(stdout);
  std::vector<std::vector<terminal::Cell>> cells;
  cells.reserve(rows.size());
  for (const Row& row : rows) cells.push_back(to_cells(row, now_ms));
  console.table(
      {"service", "state", "pid", "user", "age", "restarts", "memory", "metrics", "address"},
      cells);
  for (const Row& row : rows) {
    if (row.view.unexpected_exits > 0)
      console.line(row.view.name + " last exited unexpectedly " + platform::exit_summary(row.view));
  }
  console.line("failure policy: " + endpoints.failure_policy_file());
  console.line("listening on " + endpoints.listen_host + "; " + access_summary(platform));
  console.line("metrics: http://" + endpoints.orchestrator_metrics_address() +
               "/metrics; each metrics port also serves /readyz");
  console.line("admin console: " + endpoints.http_url() +
               "/console, token file: " + endpoints.admin_token_file);
  console.line("supervisor " + std::to_string(platform.supervisor) + ", " +
               describe_memory(memory));
  console.line("backup: " + backup.message);
  for (const Row& row : rows) {
    if (!row.warning.empty()) console.line("warning: " + row.view.name + ": " + row.warning);
  }
  for (const std::string& warning : database_warnings)
    console.line("warning: database: " + warning);
  for (const std::string& problem : problems)
    console.line(terminal::colourise(terminal::Colour::kRed, problem, console.coloured()));
  if (problems.empty()) console.line("healthy");
}

Outcome show_status(const Shop& shop) {
  const platform::StateDir state(shop.state);
  const auto endpoints = shop.local(kStatusAlternative);
  if (!endpoints.ok()) {
    if (!shop.as_json || absl::IsPermissionDenied(endpoints.status())) return endpoints.status();
    print_json(json::Object{{"running", false}});
    return kExitUnavailable;
  }
  const auto platform = platform::read_status_file(state.status());
  if (!platform.ok()) return terminal::fail(platform.status());

  const base::SystemClock clock;
  const std::vector<Row> rows = inspect_services(platform->services, *endpoints, clock);
  const std::string supervisor_issue = platform::supervisor_issue(state, clock);
  std::vector<std::string> problems = status_problems(rows, supervisor_issue);
  if (std::string issue = key_issue(*endpoints, platform->supervisor); !issue.empty())
    problems.insert(problems.begin(), std::move(issue));
  const platform::ServerReport server = inspect_database(rows, *endpoints, clock);
  for (const std::string& error : server.errors) problems.push_back("database: " + error);
  const backup_state::Assessment backup = read_backup(state, endpoints->database, clock);
  // An unchecked backup is not healthy, but any other problem is more likely to be the cause.
  if (backup.is_impaired() || (backup.state == "unknown" && problems.empty()))
    problems.insert(problems.begin(), "the backup needs attention (" + backup.state + ")");
  // Includes the supervisor and all its descendants.
  const platform::MemoryUse memory = platform::memory_use(platform->supervisor);
  if (shop.as_json) {
    json::Array services;
    for (const Row& row : rows) services.push_back(to_json(row));
    print_json(json::Object{
        {"running", true},
        {"ready", std::ranges::all_of(rows, &Row::ready)},
        {"healthy", problems.empty()},
        {"problems", json::Array(problems.begin(), problems.end())},
        {"database_warnings", json::Array(server.warnings.begin(), server.warnings.end())},
        {"backup", backup_state::to_json(backup)},
        {"supervisor_hanging", !supervisor_issue.empty()},
        {"pid", platform->supervisor},
        {"http", endpoints->http_url()},
        {"metrics", "http://" + endpoints->orchestrator_metrics_address() + "/metrics"},
        {"memory_bytes", memory.bytes},
        {"memory_is_pss", memory.proportional},
        {"services", services}});
  } else {
    print_status(rows, problems, server.warnings, *platform, *endpoints, backup, memory,
                 clock.wall_ms());
  }
  return problems.empty() ? kExitSuccess : kExitFailure;
}

}  // namespace

void add_status(CommandLine& line) {
  line.add("status", kState | kJson, show_status)
      ->footer(
          "The exit code is 0 only if every check of the supervisor, the services and "
          "the\ndatabase server passed.");
}

}  // namespace bookstore::cli
