#pragma once

#include "api/call.h"
#include "orders/store.h"
#include "rpc/client.h"

namespace bookstore::orchestrator {

// Adds the routes for assessments, labels, the block and allow lists, and models (docs/fraud.md).
// They forward to the fraud service, and respond with 503 `fraud_service_unavailable` while it or
// its database is unavailable. `fraud` and `orders` must outlive the server.
void add_fraud_routes(api::Routes& routes, rpc::Client& fraud, orders::Store& orders);

}  // namespace bookstore::orchestrator
