#pragma once

#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Submits `task` to a database thread, subject to the adaptive limit of the request's traffic
// class. If the task is shed, responds with 503 `overloaded` and returns false. Thread-safe.
bool run_on_database_thread(const RouteContext& context,
                            const std::shared_ptr<http::Exchange>& exchange,
                            std::function<void()> task);

// Responds with 503 `database_unavailable` and logs `status` (rate-limited).
void respond_database_error(http::Exchange& exchange, const absl::Status& status);

}  // namespace bookstore::orchestrator
