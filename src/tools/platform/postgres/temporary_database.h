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

// Starts a temporary PostgreSQL server without fsync, calls `work` with its URL on the calling
// thread, and deletes the server. Returns the result of `work`, or an error if the server is not
// ready within 30 s. Leaves SIGINT, SIGTERM and SIGHUP blocked on the calling thread.
absl::StatusOr<int> with_temporary_database(
    const std::function<absl::StatusOr<int>(const std::string& url)>& work);

}  // namespace bookstore::platform
