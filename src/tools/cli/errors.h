#pragma once

#include <string>

#include "absl/status/status.h"
#include "json/fwd.h"

namespace bookstore::cli {

// Error reporting for bookstorectl. Each function prints one line to stderr and returns the exit
// code (CtlExit in cli/orders/orders_command.h).
int report_error(const std::string& message, int exit_code);
// Returns kCtlUsage for InvalidArgument and kCtlUnreachable for any other error.
int report_error(const absl::Status& status);
// Prints an error response (problem details) of the admin API with a hint. `status` is the HTTP
// status. Returns kCtlNoSuchOrder for an unknown order, kCtlUnreachable for 429 and 5xx, and
// otherwise kCtlRejected.
int report_problem(const json::Value& problem, int status);

}  // namespace bookstore::cli
