#pragma once

#include "json/json.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/admin_api/leader_history.h"
#include "orchestrator/admin_api/log_search.h"
#include "orchestrator/route_context.h"
#include "orders/history.h"
#include "rpc/breaker_report.h"

namespace bookstore::orchestrator {

// Registers the diagnostic GET routes of the operator console, under /admin/v1:
// - /breakers lists the circuit breakers and their state changes of the last hour.
// - /leaders lists the executor cluster's leader changes of the last hour.
// - /orders/{id}/attempts lists the events of earlier checkout runs that produced no outcome.
// - /orders/{id}/log lists the log lines that concern the order.
void add_diagnostics_routes(AdminRouter& router, const RouteContext& context);

// Serialize the list items of those routes; exposed for tests. breaker_json() includes the state
// changes at or after `since_ms`.
json::Object breaker_json(const rpc::BreakerReport& breaker, base::WallMs since_ms,
                          const orders::ForcedBreakers::OverrideMap& overrides);
json::Object leader_json(const LeaderHistory::Change& change);
json::Object log_line_json(const LogLine& line);
json::Object attempt_json(const orders::AbandonedAttempt& attempt);

}  // namespace bookstore::orchestrator
