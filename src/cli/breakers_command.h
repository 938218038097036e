#pragma once

#include <string>

#include "cli/orders_command.h"

namespace bookstore::cli {

// bookstorectl breakers …: at the orchestrator of --url, or at every one of a platform on this
// machine, since each has breakers of its own. Each gives the exit code (CtlExit).
int breakers_list(const CtlOptions& options);
// `breaker`: "fraud/checkout"; `mode` as the API spells it.
int breakers_set(const CtlOptions& options, const std::string& breaker, const std::string& mode,
                 const std::string& reason);

}  // namespace bookstore::cli
