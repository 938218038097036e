#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// One service process of a platform. This header defines which processes `./bookstore up` runs, in
// which order and with which arguments.
struct ServiceInstance {
  // used in commands and logs
  std::string name;
  std::string binary;
  // Default gRPC port; 0 for an orchestrator (HTTP API server), which has none. The port in use is
  // in Endpoints.
  uint16_t default_port = 0;
  // 1-based index among the instances of the service
  int instance = 1;
};

struct ServiceCounts {
  int orchestrators = 1;
  int executors = 1;
  int checkers = 1;  // instances each of transaction verification and fraud detection
};
// Returns the services in start order. Those in one group may start concurrently, and each group
// depends on the earlier ones. A single orchestrator or checker is named `orchestrator` or `fraud`;
// multiple instances are named `fraud-1` and so on.
std::vector<std::vector<ServiceInstance>> service_groups(const ServiceCounts& counts = {});
// Same, with the instance counts taken from `endpoints`.
std::vector<std::vector<ServiceInstance>> service_groups(const Endpoints& endpoints);
// Returns the default gRPC port of each service, keyed by name.
std::map<std::string, uint16_t> default_ports(const ServiceCounts& counts = {});

// Returns the supervisor's spec for `service`. Its own name and addresses are passed as flags. Peer
// addresses and platform settings are passed as BOOKSTORE_* environment variables, because a
// database URL may contain a password and arguments are visible to all users.
ServiceSpec service_spec(const ServiceInstance& service, const Endpoints& endpoints,
                         const StateDir& state, const std::filesystem::path& model);

// Returns the loopback port on which the service serves /metrics and the details of /readyz.
uint16_t readiness_port(const ServiceInstance& service, const Endpoints& endpoints);

}  // namespace bookstore::platform
