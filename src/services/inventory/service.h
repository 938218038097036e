#pragma once

#include "inventory/store.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::inventory {

// Registers the gRPC service bookstore.inventory.v1.Inventory, backed by `store`. Its methods
// Prepare, Commit and Abort hold, sell and release the books of a batch of orders. Each order
// carries its vector clock in the request message. Call it before server.start(). `store` and
// `metrics` must outlive the server's last call.
void add_service(rpc::Server& server, Store& store, telemetry::Registry& metrics);

}  // namespace bookstore::inventory
