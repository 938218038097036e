#include "absl/strings/str_join.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "http/client.h"
#include "json/json.h"
#include "platform/os/procfs.h"
#include "platform/service_specs.h"
#include "platform/state/endpoints.h"
#include "platform/supervisor/status_file.h"
#include "postgres/connection.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kProbeTimeoutMs = 1'000;

struct Row {
  platform::ServiceView view;
  bool ready = false;
  std::string not_ready_reason;  // set if the process is running but not ready
  std::string degraded;          // failing checks of a ready process
  uint64_t memory_bytes = 0;
  std::string address;
};

// Summarises the failing checks in a /readyz body: "postgresql: connection refused; executor: …".
std::string failed_checks(const std::string& body) {
  const auto document = json::parse(body);
  const json::Object* object = document.ok() ? document->if_object() : nullptr;
  const json::Value* checks = object != nullptr ? object->if_contains("checks") : nullptr;
  if (checks == nullptr || !checks->is_array()) return "/readyz returned no list of checks";
  std::string failed;
  for (const json::Value& check : checks->get_array()) {
    const json::Object* entry = check.if_object();
    if (entry == nullptr || !entry->contains("reason")) continue;
    failed +=
        (failed.empty() ? "" : "; ") + text_at(check, "/name") + ": " + text_at(check, "/reason");
  }
  return failed;
}

void check_readiness(uint16_t port, const base::Clock& clock, Row& row) {
  http::Client client("127.0.0.1", port, clock);
  const auto response =
      client.request("GET", "/readyz", {}, "", base::Deadline::after(clock, kProbeTimeoutMs));
  if (!response.ok()) {
    row.not_ready_reason = "/readyz: " + base::str(response.status().message());
  } else {
    (response->status == 200 ? row.degraded : row.not_ready_reason) = failed_checks(response->body);
  }
}

// Runs a test query, because a running server may still be recovering or hung. Returns the error
// message, or "" on success.
std::string database_error(const std::string& url, const base::Clock& clock) {
  const base::Deadline deadline = base::Deadline::after(clock, kProbeTimeoutMs);
  const auto connection = postgres::Connection::open(url, clock, deadline);
  if (!connection.ok()) return base::str(connection.status().message());
  return base::str((*connection)->query({"SELECT 1"}, {}, deadline).status().message());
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
  Row row{.view = view};
  if (view.pid > 0) row.memory_bytes = platform::proportional_memory(view.pid);
  const std::optional<platform::ServiceInstance> service = service_named(view.name, endpoints);
  const bool database = !service.has_value();
  row.address = database                     ? endpoints.database
                : service->default_port == 0 ? endpoints.http_url(service->instance)
                                             : endpoints.grpc_address(view.name);
  if (view.state != platform::ServiceState::kRunning) return row;
  if (database) {
    row.not_ready_reason = database_error(endpoints.database, clock);
  } else {
    check_readiness(platform::readiness_port(*service, endpoints), clock, row);
  }
  row.ready = row.not_ready_reason.empty();
  return row;
}

json::Object to_json(const Row& row) {
  return {{"name", row.view.name},
          {"state", platform::name_of(row.view.state)},
          {"ready", row.ready},
          {"not_ready_reason", row.not_ready_reason},
          {"degraded", row.degraded},
          {"pid", row.view.pid},
          {"restarts", row.view.unexpected_exits},
          {"last_exit", row.view.last_exit},
          {"since", base::format_rfc3339(row.view.since_ms)},
          {"memory_bytes", row.memory_bytes},
          {"address", row.address}};
}

// Describes the allowed CORS origins and trusted proxies that were passed to `up`.
std::string access_summary(const platform::PlatformStatus& platform) {
  std::string origins = absl::StrJoin(platform.allowed_origins, ", ");
  if (origins == "*") origins = "all";
  std::string text = "allowed origins: " + origins + " (--allow-origin)";
  if (!platform.trusted_proxies.empty())
    text += "; trusted proxies: " + absl::StrJoin(platform.trusted_proxies, ", ");
  return text;
}

std::vector<terminal::Cell> to_cells(const Row& row, base::WallMs now_ms) {
  const bool running = row.view.state == platform::ServiceState::kRunning;
  const std::string state = running && !row.ready ? "not ready"
                            : row.ready           ? "ready"
                                                  : std::string(platform::name_of(row.view.state));
  return {{row.view.name},
          {state, row.ready ? terminal::Colour::kGreen : terminal::Colour::kRed},
          {row.view.pid > 0 ? std::to_string(row.view.pid) : "-"},
          {terminal::format_duration(now_ms - row.view.since_ms)},
          {std::to_string(row.view.unexpected_exits),
           row.view.unexpected_exits > 0 ? terminal::Colour::kYellow : terminal::Colour::kPlain},
          {terminal::format_bytes(row.memory_bytes)},
          {row.address}};
}

}  // namespace

int status(const std::filesystem::path& path, bool as_json) {
  const platform::StateDir state(path);
  const auto endpoints = platform::running_endpoints(state);
  if (!endpoints.ok()) {
    if (!as_json) return terminal::fail(endpoints.status());
    std::puts("{\"running\":false}");
    return 1;
  }
  const auto platform = platform::read_status_file(state.status());
  if (!platform.ok()) return terminal::fail(platform.status());

  const base::SystemClock clock;
  std::vector<Row> rows;
  for (const platform::ServiceView& view : platform->services)
    rows.push_back(inspect_service(view, *endpoints, clock));
  // Includes the supervisor and all its descendants.
  const uint64_t memory_bytes = platform::proportional_memory(platform->supervisor);
  bool ready = true;
  for (const Row& row : rows) ready = ready && row.ready;

  if (as_json) {
    json::Array services;
    for (const Row& row : rows) services.push_back(to_json(row));
    std::puts(json::write(json::Object{{"running", true},
                                       {"ready", ready},
                                       {"pid", platform->supervisor},
                                       {"http", endpoints->http_url()},
                                       {"memory_bytes", memory_bytes},
                                       {"services", services}})
                  .c_str());
    return ready ? 0 : 1;
  }
  terminal::Console console(stdout);
  std::vector<std::vector<terminal::Cell>> cells;
  for (const Row& row : rows) cells.push_back(to_cells(row, clock.wall_ms()));
  console.table({"service", "state", "pid", "age", "restarts", "memory", "address"}, cells);
  for (const Row& row : rows) {
    if (!row.not_ready_reason.empty())
      console.line(row.view.name + " is not ready: " + row.not_ready_reason);
    if (!row.degraded.empty()) console.line(row.view.name + " is degraded: " + row.degraded);
    if (row.view.unexpected_exits > 0)
      console.line(row.view.name + " last exited unexpectedly: " + row.view.last_exit);
  }
  console.line("failure policy: " + endpoints->failure_policy_file());
  console.line(access_summary(*platform));
  console.line("admin console: " + endpoints->http_url() +
               "/console, token file: " + endpoints->admin_token_file);
  console.line("supervisor " + std::to_string(platform->supervisor) + ", " +
               terminal::format_bytes(memory_bytes) + " total memory (PSS)");
  return ready ? 0 : 1;
}

}  // namespace bookstore::cli
