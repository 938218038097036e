#pragma once

#include "order_executor/coordinator/rpc_participants.h"
#include "order_executor/server/node.h"
#include "order_executor/server/projector.h"
#include "telemetry/metrics.h"

namespace bookstore::order_executor {

// Registers the order executor's Prometheus metrics. Their values are read on each scrape, so
// `node`, `projector` and `participants` must outlive the last scrape of `registry`.
void add_metrics(telemetry::Registry& registry, const Node& node, const Projector& projector,
                 const RpcParticipants& participants);

}  // namespace bookstore::order_executor
