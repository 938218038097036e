#pragma once

#include "absl/status/status.h"
#include "base/random.h"
#include "platform/fault_injection/fault_proxy.h"
#include "platform/service_specs.h"
#include "platform/state/endpoints.h"
#include "platform/supervisor/subprocess.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// Connects a FaultProxy to supervised services; used by `up --fault-injection` and by fault tests.
//
// Returns a resolver that maps a connection to the service of `supervisor` that opened it.
// `supervisor` must outlive the resolver.
FaultProxy::CallerResolver make_caller_resolver(const Supervisor& supervisor);

// Puts `proxy` in front of `service`: changes `child` to listen on a newly chosen port, and makes
// the proxy listen on the service's gRPC port in `endpoints`. Call it before starting `child`,
// whose arguments must include --listen. Returns ResourceExhausted if no port is free,
// FailedPrecondition if the kernel lacks sock_diag(7), or the error of FaultProxy::add_route().
absl::Status route_through_proxy(FaultProxy& proxy, const ServiceInstance& service,
                                 const Endpoints& endpoints, base::Random& random,
                                 SubprocessSpec& child);

}  // namespace bookstore::platform
