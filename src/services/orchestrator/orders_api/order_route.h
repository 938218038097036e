#pragma once

#include "http/router.h"
#include "orchestrator/orders_api/subscription_registry.h"

namespace bookstore::orchestrator {

// Registers GET /v1/orders/{id} and GET /v1/orders/{id}/events. `subscriptions` must outlive the
// router's server.
void add_order_route(http::Router& router, SubscriptionRegistry& subscriptions);

}  // namespace bookstore::orchestrator
