#pragma once

#include <string>

#include "cli/orders/orders_command.h"

namespace bookstore::cli {

// The `bookstorectl breakers` commands, which show and override the circuit breakers on calls
// between services. Each returns the exit code (CtlExit).

// Lists the breakers of the orchestrator at --url, or of every orchestrator of the local platform,
// since each has its own breaker state.
int breakers_list(const CtlOptions& options);
// Sets or removes an override, which applies to all orchestrators and persists across restarts.
// `breaker` is e.g. "fraud/checkout". `mode` is "forced_open" (block all calls), "observing" (allow
// all calls) or "automatic" (remove the override). Returns kCtlSuccess only if the change is
// active; after kCtlUnreachable it may be stored but not yet active.
int breakers_set(const CtlOptions& options, const std::string& breaker, const std::string& mode,
                 const std::string& reason);

}  // namespace bookstore::cli
