#pragma once

#include <string>

#include "cli/orders/orders_command.h"

namespace bookstore::cli {

// bookstorectl breakers …: each gives the exit code (CtlExit).

// Of the orchestrator at --url, or of every one of a platform on this machine: each judges for
// itself.
int breakers_list(const CtlOptions& options);
// `breaker`: "fraud/checkout"; `mode` as the API spells it.
int breakers_set(const CtlOptions& options, const std::string& breaker, const std::string& mode,
                 const std::string& reason);

}  // namespace bookstore::cli
