#pragma once

#include <functional>
#include <string>

#include "causality/order_registry.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::rpc {

// Callback for each order state that the registry drops, so that a checker can free its own data.
using OnDropped = std::function<void(const std::string& order_id, causality::Epoch epoch)>;
// Registers the bookstore.clean_up.v1.CleanupWorker service for a checker's order registry, and
// exports the registry's gauges and counters. Call it before the server starts. The registry and
// `metrics` must outlive the server.
void add_clean_up(Server& server, causality::OrderRegistry& ledger, telemetry::Registry& metrics,
                  OnDropped on_dropped = nullptr);

}  // namespace bookstore::rpc
