#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace bookstore::platform {

// Runs `command` with BOOKSTORE_TEST_DATABASE set to a temporary PostgreSQL server, which is
// deleted afterwards. Implements the `with-database` command. Returns the command's exit code, or 1
// if it was killed or could not be run.
int run_with_temporary_database(const std::vector<std::string>& command);

// Calls `work` with the URL of an empty temporary database and returns its result.
absl::StatusOr<int> with_temporary_database(
    const std::function<absl::StatusOr<int>(const std::string& url)>& work);

}  // namespace bookstore::platform
