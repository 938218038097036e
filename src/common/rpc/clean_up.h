#pragma once

#include <functional>
#include <string>

#include "checkers/order_registry.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::rpc {

// Callback that lets the service free its own data for one epoch (run of an order's checks) once
// that is sealed, replaced, cleared or expired. It runs on a gRPC thread without the registry's
// lock, must not block, and may run more than once for an epoch.
using OnDropped = std::function<void(const std::string& order_id, checkers::Epoch epoch)>;
// Registers the bookstore.clean_up.v1.CleanUp service, through which the orchestrator removes
// finished orders from a checker (the verification, fraud or suggestions service): Seal stops an
// order's calls and returns its events, and Clear deletes its state. A request must list 1 to 32
// orders, or it fails with InvalidArgument. Also exports the registry's gauges and counters.
//
// Call it before the server starts. The registry and `metrics` must outlive the server.
void add_clean_up(Server& server, checkers::OrderRegistry& registry, telemetry::Registry& metrics,
                  OnDropped on_dropped = nullptr);

}  // namespace bookstore::rpc
