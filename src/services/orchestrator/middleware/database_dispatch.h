#pragma once

#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Runs `work` on a database thread, or answers at once that there is none free. False then.
bool on_database(const Shop& shop, const std::shared_ptr<http::Exchange>& exchange,
                 std::function<void()> work);

// 503, and a line in the log that says why.
void refuse_read(http::Exchange& exchange, const absl::Status& status);

}  // namespace bookstore::orchestrator
