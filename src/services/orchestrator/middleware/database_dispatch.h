#pragma once

#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Submits `task` to a database thread, so that it may block. Under overload, a latency-based
// concurrency limit sheds tasks by traffic class, which follows from the path: checkout
// (/v1/checkout, /v1/orders), background (/admin) or browse (all others). If the task
// is shed, responds with 503 `overloaded` and returns false. Thread-safe.
bool run_on_database_thread(const RouteContext& context,
                            const std::shared_ptr<http::Exchange>& exchange,
                            std::function<void()> task);

// Like run_on_database_thread(), but on the separate threads for browsing and search. `task` must
// not use `context.pool`. While checkouts are shed for lack of CPU, browsing gets fewer threads.
bool run_on_catalogue_thread(const RouteContext& context,
                             const std::shared_ptr<http::Exchange>& exchange,
                             std::function<void()> task);

// Like run_on_database_thread(), but on the threads for quotes. `task` must use
// `context.quote_pool`. It is shed only if their queue is full.
bool run_on_quote_thread(const RouteContext& context,
                         const std::shared_ptr<http::Exchange>& exchange,
                         std::function<void()> task);

// Responds with 503 `database_unavailable` and logs `status` (rate-limited). On an admin route, the
// detail names a damaged row.
void respond_database_error(http::Exchange& exchange, const absl::Status& status);

}  // namespace bookstore::orchestrator
