#pragma once

#include "json/json.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/admin_api/leader_history.h"
#include "orchestrator/admin_api/log_search.h"
#include "orchestrator/route_context.h"
#include "orders/history_rows.h"
#include "rpc/breaker_report.h"

namespace bookstore::orchestrator {

// For the operators' console: GET /admin/v1/breakers, GET /admin/v1/leaders, and of an order
// GET …/attempts and …/log.
void add_console_routes(AdminRouter& router, const Shop& shop);

// With its changes since then.
json::Object breaker_json(const rpc::BreakerReport& breaker, base::WallMs since_ms,
                          const orders::ForcedBreakers::Words& words);
json::Object leader_json(const LeaderLog::Change& change);
json::Object log_line_json(const LogLine& line);
json::Object attempt_json(const orders::AbandonedAttempt& attempt);

}  // namespace bookstore::orchestrator
