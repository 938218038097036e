#include "platform/fault_injection/proxy_wiring.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "base/status.h"
#include "platform/os/ports.h"
#include "platform/os/procfs.h"

namespace bookstore::platform {

FaultProxy::CallerResolver make_caller_resolver(const Supervisor& supervisor) {
  return [&supervisor](uint16_t from, uint16_t to) -> std::string {
    const std::vector<ServiceView> services = supervisor.services();
    std::vector<pid_t> pids;
    for (const ServiceView& service : services) pids.push_back(service.pid);
    const pid_t caller = find_connection_owner(from, to, pids);
    for (const ServiceView& service : services) {
      if (caller > 0 && service.pid == caller) return service.name;
    }
    return "";
  };
}

absl::Status route_through_proxy(FaultProxy& proxy, const ServiceInstance& service,
                                 const Endpoints& endpoints, base::Random& random,
                                 SubprocessSpec& child) {
  std::set<uint16_t> reserved;
  for (const auto& [name, port] : endpoints.grpc)
    reserved.insert({port, static_cast<uint16_t>(port + kMetricsPortOffset)});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto backend,
                             choose_free_ports({{service.name, 0}}, random, reserved));
  const auto listen = std::find(child.argv.begin(), child.argv.end(), "--listen");
  *std::next(listen) = "127.0.0.1:" + std::to_string(backend.at(service.name));
  if (service.binary == "order_executor") {  // must advertise the proxy's address to its peers
    child.argv.insert(child.argv.end(), {"--address", endpoints.grpc_address(service.name)});
  }
  return proxy.add_route(service.name, endpoints.grpc.at(service.name), backend.at(service.name));
}

}  // namespace bookstore::platform
