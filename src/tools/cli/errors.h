#pragma once

#include <string>

#include "absl/status/status.h"
#include "json/fwd.h"

namespace bookstore::cli {

// bookstorectl's one line on stderr. Each gives the exit code (CtlExit).
int complain(const std::string& sentence, int exit_code);
int complain(const absl::Status& status);
// Of a problem that /admin has answered, with what a person can do about it.
int complain_about(const json::Value& problem, int status);

}  // namespace bookstore::cli
