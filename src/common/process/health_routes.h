#pragma once

#include "http/router.h"
#include "process/readiness.h"
#include "telemetry/metrics.h"

namespace bookstore::process {

// Registers GET /healthz (liveness), /readyz and /readyz/local (200, or 503 with the failing
// checks) and /metrics, and exports the gauge bookstore_ready. `readiness` and `metrics` must
// outlive the server.
void add_health_routes(http::Router& router, const Readiness& readiness,
                       telemetry::Registry& metrics);

}  // namespace bookstore::process
