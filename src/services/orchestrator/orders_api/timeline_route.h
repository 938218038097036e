#pragma once

#include "http/router.h"
#include "json/json.h"
#include "orchestrator/route_context.h"
#include "orders/history_rows.h"

namespace bookstore::orchestrator {

// GET /v1/orders/{id}/timeline: an order's events from every host, causally sorted, as JSON or,
// with ?format=shiviz, as a log that ShiViz loads. `shop` outlives the router's server.
void add_timeline_route(http::Router& router, const Shop& shop);

json::Object timeline_json(const base::OrderId& order_id, const orders::StoredTimeline& stored);

}  // namespace bookstore::orchestrator
