#pragma once

#include <filesystem>
#include <vector>

#include "api/call.h"
#include "ids/ids.h"
#include "orders/history.h"
#include "orders/store.h"
#include "telemetry/log_parser.h"

namespace bookstore::orchestrator {

// Adds the routes for the audit log, and for an order's abandoned attempts and log lines. `logs` is
// the folder with SERVICE.log and SERVICE.log.1, or empty. `orders` must outlive the server.
void add_diagnostics_routes(api::Routes& routes, orders::Store& orders,
                            const std::filesystem::path& logs);

// The rest is exposed for tests.

using telemetry::LogLine;

// Maximum number of lines that read_order_log() returns.
inline constexpr size_t kLogLinesMax = 500;
// Searches the service logs in `folder`, except PostgreSQL's, for lines that mention `order_id`,
// and for warnings from `from_ms` to `until_ms` (inclusive) that mention no order. Returns the
// latest kLogLinesMax matches, oldest first. Blocks while it reads up to two files of 8 MiB per
// service.
std::vector<LogLine> read_order_log(const std::filesystem::path& folder,
                                    const ids::OrderId& order_id, base::WallMs from_ms,
                                    base::WallMs until_ms);

// These return the schemas LogLine and Attempt.
json::Object log_line_json(const LogLine& line);
json::Object attempt_json(const orders::AbandonedAttempt& attempt);

}  // namespace bookstore::orchestrator
