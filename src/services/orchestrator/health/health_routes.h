#pragma once

#include "api/call.h"
#include "process/readiness.h"

namespace bookstore::orchestrator {

// Adds GET /healthz, /readyz and /readyz/local to the public listener. They return the same status
// codes as on the metrics listener, but do not name the checks, whose reasons reveal internal
// addresses and which protections are down. `readiness` must outlive the server.
void add_public_health_routes(api::Routes& routes, const process::Readiness& readiness);

}  // namespace bookstore::orchestrator
