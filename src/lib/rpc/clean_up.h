#pragma once

#include <functional>
#include <string>

#include "causality/order_registry.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::rpc {

// Serves bookstore.clean_up.v1.CleanUp over a checker's ledger, and shows the ledger's levels and
// counters on /metrics. `forget` is told of each state whose work is over (Ledger::on_dropped).
// Before the server's start; all outlive the server.
using Forget = std::function<void(const std::string& order_id, causality::Epoch epoch)>;
void add_clean_up(Server& server, causality::Ledger& ledger, telemetry::Registry& metrics,
                  Forget forget = nullptr);

}  // namespace bookstore::rpc
