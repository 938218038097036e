#pragma once

#include "absl/status/status.h"
#include "base/random.h"
#include "platform/fault_injection/fault_proxy.h"
#include "platform/service_specs.h"
#include "platform/state/endpoints.h"
#include "platform/supervisor/subprocess.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// The services of this supervisor, which outlives what is returned.
PlayNetwork::CallerOf callers_among(const Supervisor& supervisor);

// Puts the network between a service and its callers: from its next start on, which is `child`'s,
// it listens at a port that nobody knows, and whoever calls it at its own passes through there.
absl::Status stand_between(PlayNetwork& network, const ServiceName& service,
                           const Endpoints& endpoints, base::Random& random, ChildSpec& child);

}  // namespace bookstore::platform
