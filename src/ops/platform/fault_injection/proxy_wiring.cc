#include "platform/fault_injection/proxy_wiring.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/status.h"
#include "platform/os/connection_owners.h"
#include "platform/os/ports.h"

namespace bookstore::platform {

FaultProxy::CallerResolver make_caller_resolver(const Supervisor& supervisor) {
  const auto owners = std::make_shared<ConnectionOwners>([&supervisor] {
    std::vector<ConnectionOwners::Process> processes;
    for (const ServiceView& service : supervisor.services())
      processes.push_back({service.pid, service.name});
    return processes;
  });
  return [owners](uint16_t from, uint16_t to) { return owners->find(from, to); };
}

absl::Status route_through_proxy(FaultProxy& proxy, const ServiceInstance& service,
                                 const Endpoints& endpoints, base::Random& random,
                                 SubprocessSpec& child) {
  std::set<uint16_t> reserved;
  for (const auto& [name, port] : endpoints.grpc)
    reserved.insert({port, static_cast<uint16_t>(port + kMetricsPortOffset)});
  for (int instance = 1; instance <= endpoints.orchestrators; ++instance)
    reserved.insert(
        {endpoints.http_port_of(instance), endpoints.orchestrator_metrics_port(instance)});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto backend,
                             choose_free_ports({{service.name, 0}}, random, reserved));
  const auto listen = std::find(child.argv.begin(), child.argv.end(), "--listen");
  *std::next(listen) = "127.0.0.1:" + std::to_string(backend.at(service.name));
  if (service.binary == "order_executor") {  // must advertise the proxy's address to its peers
    child.argv.insert(child.argv.end(), {"--address", endpoints.grpc_address(service.name)});
  }
  const uint16_t front = endpoints.grpc.at(service.name);
  BOOKSTORE_RETURN_IF_ERROR(proxy.add_route(service.name, front, backend.at(service.name)));
  if (loopback_socket_inode(front, 0) != 0) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "fault injection cannot identify callers, because sock_diag(7) is not available; run "
      "'modprobe tcp_diag'");
}

}  // namespace bookstore::platform
