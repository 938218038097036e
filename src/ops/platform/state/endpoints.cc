#include "platform/state/endpoints.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/file.h"
#include "base/ip_address.h"
#include "base/status.h"
#include "json/json.h"
#include "platform/os/ports.h"
#include "platform/state/install_paths.h"
#include "postgres/schema_version.h"
#include "rpc/transport.h"

namespace bookstore::platform {
namespace {

constexpr char kHost[] = "127.0.0.1:";

absl::Status damaged(const std::filesystem::path& path) {
  return absl::DataLossError(path.string() + " is damaged; the next './bookstore up' rewrites it");
}

// Returns the number after the last colon, or 0 if there is none.
uint16_t port_of(const json::Value* address) {
  if (address == nullptr || !address->is_string()) return 0;
  const std::string_view text = address->get_string();
  const size_t colon = text.rfind(':');
  uint16_t port = 0;
  if (colon != std::string_view::npos)
    std::from_chars(text.data() + colon + 1, text.data() + text.size(), port);
  return port;
}

std::string text_of(const json::Value* value) {
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

std::string host_and_port(const std::string& host, uint16_t port) {
  return absl::StrCat(host.find(':') == std::string::npos ? host : "[" + host + "]", ":", port);
}

}  // namespace

int Endpoints::instances_of(std::string_view service) const {
  return static_cast<int>(std::count_if(grpc.begin(), grpc.end(), [service](const auto& instance) {
    return instance.first.starts_with(service);
  }));
}

int Endpoints::executors() const {
  return instances_of("executor");
}

int Endpoints::checkers() const {
  return std::max(1, instances_of("fraud"));
}

std::string Endpoints::grpc_address(const std::string& service) const {
  const auto port = grpc.find(service);
  BOOKSTORE_CHECK(port != grpc.end(), service);
  return kHost + std::to_string(port->second);
}

std::string Endpoints::grpc_target(const std::string& service) const {
  return rpc::Transport(rpc::Transport::Plaintext::kOnThisMachine, sockets)
      .target(grpc_address(service));
}

std::string Endpoints::grpc_addresses(const std::string& service) const {
  std::string addresses;
  for (const auto& [name, port] : grpc) {
    if (name != service && !name.starts_with(service + "-")) continue;
    absl::StrAppend(&addresses, addresses.empty() ? "" : ",", kHost, port);
  }
  return addresses;
}

std::string Endpoints::metrics_address(const std::string& service) const {
  const auto port = grpc.find(service);
  BOOKSTORE_CHECK(port != grpc.end(), service);
  return kHost + std::to_string(port->second + kMetricsPortOffset);
}

std::string Endpoints::failure_policy_file() const {
  return failure_policy.empty() ? (project_root() / "data" / "failure_policy.json").string()
                                : failure_policy;
}

uint16_t Endpoints::http_port_of(int instance) const {
  BOOKSTORE_CHECK(1 <= instance && instance <= orchestrators, "orchestrator ", instance);
  return static_cast<uint16_t>(http_port + instance - 1);
}

std::string Endpoints::http_address(int instance) const {
  return host_and_port(http_host(), http_port_of(instance));
}

std::string Endpoints::http_host() const {
  const auto address = base::IpAddress::parse(listen_host);
  const bool specific = address.has_value() && *address != address->network(0);
  return specific ? listen_host : "127.0.0.1";
}

std::string Endpoints::http_listen_address(int instance) const {
  return host_and_port(listen_host, http_port_of(instance));
}

uint16_t Endpoints::orchestrator_metrics_port(int instance) const {
  const auto usual = static_cast<uint16_t>(http_port_of(instance) + kMetricsPortOffset);
  const auto index = static_cast<size_t>(instance - 1);
  return index < orchestrator_metrics.size() ? orchestrator_metrics[index] : usual;
}

std::string Endpoints::orchestrator_metrics_address(int instance) const {
  return host_and_port("127.0.0.1", orchestrator_metrics_port(instance));
}

std::string Endpoints::http_url(int instance) const {
  return "http://" + http_address(instance);
}

absl::Status write_endpoints(const std::filesystem::path& path, const Endpoints& endpoints) {
  json::Object services;
  for (const auto& [name, port] : endpoints.grpc)
    services[name] = json::Object{{"grpc", endpoints.grpc_address(name)},
                                  {"metrics", endpoints.metrics_address(name)}};
  json::Array orchestrators;
  for (int instance = 1; instance <= endpoints.orchestrators; ++instance)
    orchestrators.emplace_back(endpoints.http_url(instance));
  json::Object document{{"http", endpoints.http_url()},
                        {"orchestrators", orchestrators},
                        {"database", endpoints.database},
                        {"key_file", endpoints.key_file},
                        {"admin_token_file", endpoints.admin_token_file},
                        {"precision", endpoints.precision},
                        {"services", services}};
  if (!endpoints.multilingual_model.empty())
    document["multilingual_model"] = endpoints.multilingual_model;
  if (!endpoints.sockets.empty()) document["sockets"] = endpoints.sockets;
  if (!endpoints.certificates.empty()) document["certificates"] = endpoints.certificates;
  if (!endpoints.failure_policy.empty()) document["failure_policy"] = endpoints.failure_policy;
  document["database_is_outside"] = endpoints.database_is_external;
  document["schema_checksums"] = postgres::built_schema_checksums();
  document["listen"] = endpoints.listen_host;
  json::Array metrics;
  for (const uint16_t port : endpoints.orchestrator_metrics)
    metrics.emplace_back(host_and_port("127.0.0.1", port));
  document["orchestrator_metrics"] = std::move(metrics);
  return base::write_file(path, json::write(document) + "\n", {.mode = 0600});
}

absl::Status check_folder_schema(const StateDir& state) {
  const auto document = json::parse(base::read_file(state.endpoints()).value_or(""));
  if (!document.ok() || !document->is_object() || !document->get_object().contains("database"))
    return absl::OkStatus();
  return postgres::check_schema_checksums(
      text_of(document->get_object().if_contains("schema_checksums")),
      "the state folder " + state.path().string(), "--state " + state.path().string());
}

absl::StatusOr<Endpoints> read_endpoints(const std::filesystem::path& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, base::read_file(path));
  const auto document = json::parse(text);
  if (!document.ok() || !document->is_object()) return damaged(path);
  const json::Object& object = document->get_object();
  const json::Value* database_is_external = object.if_contains("database_is_outside");
  if (database_is_external == nullptr) return damaged(path);
  Endpoints endpoints{.http_port = port_of(object.if_contains("http")),
                      .database = text_of(object.if_contains("database")),
                      .database_is_external = *database_is_external == true,
                      .key_file = text_of(object.if_contains("key_file")),
                      .admin_token_file = text_of(object.if_contains("admin_token_file")),
                      .certificates = text_of(object.if_contains("certificates")),
                      .failure_policy = text_of(object.if_contains("failure_policy"))};
  endpoints.sockets = text_of(object.if_contains("sockets"));
  endpoints.multilingual_model = text_of(object.if_contains("multilingual_model"));
  endpoints.precision = text_of(object.if_contains("precision"));
  if (object.contains("listen")) endpoints.listen_host = text_of(object.if_contains("listen"));
  if (const auto* list = object.if_contains("orchestrator_metrics"); list && list->is_array())
    for (const json::Value& address : list->get_array())
      endpoints.orchestrator_metrics.push_back(port_of(&address));
  // The ports are consecutive, so only the count is needed.
  const json::Value* orchestrators = object.if_contains("orchestrators");
  if (orchestrators != nullptr && orchestrators->is_array() && !orchestrators->get_array().empty())
    endpoints.orchestrators = static_cast<int>(orchestrators->get_array().size());
  const json::Value* services = object.if_contains("services");
  if (endpoints.http_port == 0 || services == nullptr || !services->is_object())
    return damaged(path);
  for (const auto& entry : services->get_object()) {
    if (!entry.value().is_object()) return damaged(path);
    endpoints.grpc[std::string(entry.key())] =
        port_of(entry.value().get_object().if_contains("grpc"));
  }
  return endpoints;
}

absl::StatusOr<Endpoints> running_endpoints(const StateDir& state, std::string_view alternative) {
  BOOKSTORE_RETURN_IF_ERROR(check_lock_readable(state));
  if (running_supervisor(state).has_value()) return read_endpoints(state.endpoints());
  const std::string folder = state.path().string();
  std::string message = "no platform is running in " + folder +
                        "; start it with './bookstore up --state " + folder + "'";
  if (std::error_code ignored; !std::filesystem::exists(state.path(), ignored))
    message += ". For a shop that 'up' did not start, " + std::string(alternative);
  return absl::FailedPreconditionError(message);
}

}  // namespace bookstore::platform
