#pragma once

#include <string>

#include "absl/status/status.h"
#include "json/fwd.h"

namespace bookstore::cli {

// Error reporting for bookstorectl. Each function prints one line to stderr and returns the exit
// code (CtlExit).
int complain(const std::string& sentence, int exit_code);
// Returns kCtlUsage for InvalidArgument and kCtlUnreachable for any other error.
int complain(const absl::Status& status);
// Prints a problem response of the admin API with a hint. `status` is the HTTP status.
int complain_about(const json::Value& problem, int status);

}  // namespace bookstore::cli
