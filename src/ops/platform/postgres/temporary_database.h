#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/supervisor/signals.h"
#include "terminal/console.h"

namespace bookstore::platform {

using ServerWork = std::function<absl::Status(const EmbeddedPostgres&)>;

// Starts only the embedded PostgreSQL server of `state`, creating it if needed, calls `work` on the
// calling thread, and stops the server. Returns the result of `work`, Cancelled on a stop signal,
// or an error of wait_for_postgres(), which prints its progress to `console`.
absl::Status with_embedded_postgres(const StateDir& state, const EmbeddedPostgresOptions& options,
                                    StopSignal& stop, const ServerWork& work,
                                    terminal::Console* console = nullptr);

// Does the same with a new server under /tmp, which runs without fsync and is deleted afterwards.
absl::Status with_temporary_postgres(StopSignal& stop, const ServerWork& work);

// Runs `command` with BOOKSTORE_TEST_DATABASE set to a temporary PostgreSQL server, which is
// deleted afterwards. Implements the `with-database` command. Returns the command's exit code, or 1
// if it was killed or could not be run.
int run_with_temporary_database(const std::vector<std::string>& command);

// Starts a temporary PostgreSQL server without fsync, calls `work` with its URL on the calling
// thread, and deletes the server. Returns the result of `work`, or an error if the server is not
// ready within 60 s. Leaves SIGINT, SIGTERM and SIGHUP blocked on the calling thread.
absl::StatusOr<int> with_temporary_database(
    const std::function<absl::StatusOr<int>(const std::string& url)>& work);

}  // namespace bookstore::platform
