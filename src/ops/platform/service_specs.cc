#include "platform/service_specs.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "platform/certificates.h"
#include "platform/cluster_startup.h"
#include "platform/os/ports.h"
#include "platform/postgres/service_roles.h"
#include "platform/state/install_paths.h"

namespace bookstore::platform {

namespace {

constexpr uint16_t kExecutorPort = 7201;
constexpr uint16_t kPortsBetweenCheckers = 10;

// Returns the service name without its instance number.
std::string role_of(const ServiceInstance& service) {
  return service.name.substr(0, service.name.find('-'));
}

// Returns `count` instances of a service. A single instance has no number in its name.
std::vector<ServiceInstance> instances(const std::string& role, const std::string& binary,
                                       uint16_t first_port, int count) {
  std::vector<ServiceInstance> all;
  for (int instance = 1; instance <= count; ++instance) {
    const int port = first_port == 0 ? 0 : first_port + (instance - 1) * kPortsBetweenCheckers;
    all.push_back({count == 1 ? role : absl::StrCat(role, "-", instance), binary,
                   static_cast<uint16_t>(port), instance});
  }
  return all;
}

// Adds the flags for one of several checker instances: each needs its own vector clock name, and
// fraud detection instances share their counters.
void add_checker_instance_flags(const ServiceInstance& service, std::vector<std::string>& argv) {
  argv.insert(argv.end(), {"--clock-host", service.name});
  if (service.binary == "fraud_detection") argv.push_back("--shared-counters");
}

// Adds the Raft member ID, member list and cluster name of an order executor. The name is not
// stored anywhere, so the state folder can be moved. It separates a copy of the folder, which has
// the same cluster id, from the original.
void add_member_flags(const ServiceInstance& service, const Endpoints& endpoints,
                      const StateDir& state, std::vector<std::string>& argv) {
  std::vector<std::string> members;
  for (int member = 1; member <= endpoints.executors(); ++member) {
    members.push_back(absl::StrCat(member, "=", endpoints.grpc_address(executor_name(member))));
  }
  argv.insert(argv.end(), {"--member", std::to_string(service.instance), "--members",
                           absl::StrJoin(members, ","), "--cluster", state.short_name()});
}

// Gives the platform key to the orchestrators and the fraud key to fraud detection. The other
// services get no key, and must not inherit one from the supervisor's environment.
void add_keys(const ServiceInstance& service, const Endpoints& endpoints, const StateDir& state,
              std::vector<std::string>& environment) {
  if (service.binary == "orchestrator") {
    environment.push_back("BOOKSTORE_KEY_FILE=" + endpoints.key_file);
    return;
  }
  environment.push_back("BOOKSTORE_PLATFORM_KEY=");
  if (service.binary == "fraud_detection")
    environment.push_back("BOOKSTORE_KEY_FILE=" + state.fraud_key_file().string());
}

// Adds the TLS settings. All instances of a service share the certificate of their role.
void add_certificate(const ServiceInstance& service, const Endpoints& endpoints,
                     std::vector<std::string>& environment) {
  const auto files = certificate_files(endpoints.certificates, role_of(service));
  environment.insert(environment.end(), {"BOOKSTORE_TLS_CA=" + files.authorities,
                                         "BOOKSTORE_TLS_CERTIFICATE=" + files.certificate});
}

}  // namespace

std::vector<std::vector<ServiceInstance>> service_groups(const Endpoints& endpoints) {
  return service_groups({.orchestrators = endpoints.orchestrators,
                         .executors = std::max(endpoints.executors(), 1),
                         .checkers = endpoints.checkers()});
}

std::vector<std::vector<ServiceInstance>> service_groups(const ServiceCounts& counts) {
  std::vector<ServiceInstance> members;
  for (int member = 1; member <= counts.executors; ++member) {
    members.push_back({executor_name(member), "order_executor",
                       static_cast<uint16_t>(kExecutorPort + member - 1), member});
  }
  std::vector<ServiceInstance> first =
      instances("verification", "transaction_verification", 7101, counts.checkers);
  const std::vector<ServiceInstance> frauds =
      instances("fraud", "fraud_detection", 7102, counts.checkers);
  first.insert(first.end(), frauds.begin(), frauds.end());
  first.insert(first.end(), {{"suggestions", "suggestions", 7103},
                             {"inventory", "inventory", 7104},
                             {"payment", "payment", 7105}});
  return {std::move(first), std::move(members),
          instances("orchestrator", "orchestrator", 0, counts.orchestrators)};
}

std::map<std::string, uint16_t> default_ports(const ServiceCounts& counts) {
  std::map<std::string, uint16_t> ports;
  for (const auto& group : service_groups(counts))
    for (const ServiceInstance& service : group)
      if (service.default_port != 0) ports[service.name] = service.default_port;
  return ports;
}

// Suggestions and search are optional, so they must not take the CPU from purchases.
constexpr int kSuggestionsNiceness = 8;

ServiceSpec service_spec(const ServiceInstance& service, const Endpoints& endpoints,
                         const StateDir& state, const std::filesystem::path& model) {
  ServiceSpec spec{.name = service.name};
  spec.child.argv = {(service_folder() / service.binary).string(), "--listen"};
  if (service.default_port == 0) {
    spec.child.argv.insert(spec.child.argv.end(),
                           {endpoints.http_listen_address(service.instance), "--metrics-listen",
                            endpoints.orchestrator_metrics_address(service.instance),
                            "--clock-host", "orchestrator-" + std::to_string(service.instance)});
  } else {
    spec.child.argv.insert(spec.child.argv.end(),
                           {endpoints.grpc_address(service.name), "--metrics-listen",
                            endpoints.metrics_address(service.name)});
  }
  spec.child.environment = {"BOOKSTORE_DATABASE=" + database_of_service(service.name, endpoints),
                            "BOOKSTORE_MODEL=" + model.string(),
                            "BOOKSTORE_DATA=" + (state.path() / service.name).string()};
  if (service.default_port == 0) {
    spec.child.environment.push_back("BOOKSTORE_ADMIN_TOKEN_FILE=" + endpoints.admin_token_file);
    spec.child.environment.push_back("BOOKSTORE_LOGS=" + state.logs().string());
  }
  add_keys(service, endpoints, state, spec.child.environment);
  if (!endpoints.sockets.empty())
    spec.child.environment.push_back("BOOKSTORE_SOCKETS=" + endpoints.sockets);
  if (!endpoints.certificates.empty()) add_certificate(service, endpoints, spec.child.environment);
  if (service.binary == "order_executor")
    add_member_flags(service, endpoints, state, spec.child.argv);
  spec.child.batch_scheduling = true;
  const bool validates_orders =
      service.binary == "transaction_verification" || service.binary == "fraud_detection";
  if (service.binary == "suggestions") spec.child.niceness = kSuggestionsNiceness;
  if (validates_orders && endpoints.checkers() > 1)
    add_checker_instance_flags(service, spec.child.argv);
  for (const char* role :
       {"verification", "fraud", "suggestions", "inventory", "payment", "executor"}) {
    const std::string addresses = endpoints.grpc_addresses(role);
    if (addresses.empty()) continue;
    spec.child.environment.push_back(
        absl::StrCat("BOOKSTORE_", absl::AsciiStrToUpper(role), "=", addresses));
  }
  return spec;
}

uint16_t readiness_port(const ServiceInstance& service, const Endpoints& endpoints) {
  if (service.default_port == 0) return endpoints.orchestrator_metrics_port(service.instance);
  return static_cast<uint16_t>(endpoints.grpc.at(service.name) + kMetricsPortOffset);
}

}  // namespace bookstore::platform
