#pragma once

#include "ids/ids.h"
#include "json/json.h"
#include "orders/history.h"

namespace bookstore::order_routes {

// Returns the JSON form of a timeline (schema Timeline in schemas.json).
json::Object timeline_json(const ids::OrderId& order_id, const orders::StoredTimeline& stored);

}  // namespace bookstore::order_routes
