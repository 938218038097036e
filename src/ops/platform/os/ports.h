#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/random.h"

namespace bookstore::platform {

// Finds free loopback TCP ports for the platform's services. A randomly chosen port is claimed for
// a minute (Linux's TIME_WAIT), so that no process chooses it again before its server listens. That
// server must set SO_REUSEADDR.
//
// A service's metrics port is its gRPC port plus this offset.
inline constexpr uint16_t kMetricsPortOffset = 1000;

// Returns OK if a service could listen on `port` on both loopback addresses. Otherwise returns
// PermissionDenied (privileged port), AlreadyExists (the message names the owning process) or
// Unavailable (no visible owner, possibly a process that is exiting).
absl::Status check_port(uint16_t port);
// Repeats check_port() while the port is in use, until `deadline`. After kill -9, a restart can
// begin before the old process has released its port.
absl::Status wait_for_port(uint16_t port, const base::Clock& clock, base::Deadline deadline);
bool port_is_free(uint16_t port);
// Returns OK if a service could listen on the IP address `host`. Otherwise returns
// FailedPrecondition with the reason, for example that the address is not one of this machine.
absl::Status check_listen_address(const std::string& host, uint16_t port);
// Returns a metrics port for each of `count` consecutive HTTP ports: the HTTP port + 1000 if it is
// free and not in `reserved`, otherwise another free port.
absl::StatusOr<std::vector<uint16_t>> choose_metrics_ports(uint16_t http_port, int count,
                                                           base::Random& random,
                                                           std::set<uint16_t> reserved);

// Returns a gRPC port for each service: `wanted` if all those ports and their metrics ports are
// free, otherwise new ports for all services, so that one platform never mixes the two. Avoids
// `reserved`, the ports that are assigned but not yet bound.
absl::StatusOr<std::map<std::string, uint16_t>> choose_ports(
    const std::map<std::string, uint16_t>& wanted, base::Random& random,
    const std::set<uint16_t>& reserved = {});
// Returns a random free port in [10000, 31000), with a free metrics port, for each key of `names`;
// its values are ignored. All are below the kernel's default ephemeral port range. Returns
// ResourceExhausted after 2000 tries.
absl::StatusOr<std::map<std::string, uint16_t>> choose_free_ports(
    const std::map<std::string, uint16_t>& names, base::Random& random,
    const std::set<uint16_t>& reserved = {});
// Returns the first of `count` consecutive free ports with free metrics ports, starting in the same
// range, or ResourceExhausted.
absl::StatusOr<uint16_t> choose_consecutive_ports(int count, base::Random& random);

}  // namespace bookstore::platform
