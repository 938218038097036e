#pragma once

#include "json/json.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"
#include "orders/history.h"

namespace bookstore::orchestrator {

// Registers GET /v1/orders/{id}/timeline, which returns an order's events from all services in
// causal (vector clock) order, as JSON or, with ?format=shiviz, as a log for the ShiViz visualiser.
// The same route exists under /admin, where browsers send the session cookie. `context` must
// outlive the router's server.
void add_timeline_routes(AdminRouter& router, const RouteContext& context);

// Returns the JSON form of a timeline (schema Timeline in openapi.json).
json::Object timeline_json(const ids::OrderId& order_id, const orders::StoredTimeline& stored);

}  // namespace bookstore::orchestrator
