#pragma once

#include <string>

#include "cli/orders/orders_command.h"

namespace bookstore::cli {

// The `bookstorectl breakers` commands. Each returns the exit code (CtlExit).

// Lists the breakers of the orchestrator at --url, or of every orchestrator of the local platform,
// since each has its own breaker state.
int breakers_list(const CtlOptions& options);
// Sets or removes an override. `breaker` is e.g. "fraud/checkout"; `mode` is "forced_open",
// "observing" or "automatic". Returns kCtlSuccess only if the change is active.
int breakers_set(const CtlOptions& options, const std::string& breaker, const std::string& mode,
                 const std::string& reason);

}  // namespace bookstore::cli
