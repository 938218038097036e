#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/signals.h"
#include "postgres/connection.h"
#include "terminal/console.h"

// Checks that `up`, `backup` and `restore` make before they use a database. They accept every
// schema version, including an empty database, and block.
namespace bookstore::platform {

// Returns the column `value` of the first row of `query`, or "" if there is no row or if `table`
// does not exist.
absl::StatusOr<std::string> read_if_exists(postgres::Connection& connection, const char* table,
                                           const postgres::Statement& query,
                                           base::Deadline deadline);

// Returns the check value of the database's platform key, or "" if no service has stored one yet.
absl::StatusOr<std::string> stored_key_check(postgres::Connection& connection,
                                             base::Deadline deadline);

// Returns true if an order executor writes a heartbeat to the database within 3 s. Returns
// Cancelled on a stop signal.
absl::StatusOr<bool> has_running_executors(postgres::Connection& connection, StopSignal& stop);

// Returns FailedPrecondition if the folder's own database, at `url`, was made with other schema
// files. check_folder_schema() cannot detect that without endpoints.json.
absl::Status check_embedded_shop(const StateDir& state, const std::string& url,
                                 const base::Clock& clock, base::Deadline deadline);

// Returns FailedPrecondition if the database at `url` was made with other schema files, or if it is
// empty and the folder has executor logs.
absl::Status check_external_shop(const StateDir& state, const std::string& url,
                                 const base::Clock& clock, base::Deadline deadline);

// Binds the database to the key in `key_file`, which is created if missing, and prints the
// consequences. Returns FailedPrecondition while executors run on the database.
absl::Status reset_platform_key(postgres::Connection& connection,
                                const std::filesystem::path& key_file, terminal::Console& console,
                                StopSignal& stop);

// Creates the folder's platform key if the database at `url` has none yet and the folder has no
// executor logs. Otherwise returns FailedPrecondition if the key is missing or is not the
// database's. With `reset`, such a database is instead bound to the folder's key, which is created
// if missing, and the consequences are printed.
absl::Status ensure_platform_key(const StateDir& state, const std::string& url, bool reset,
                                 terminal::Console& console, StopSignal& stop);

}  // namespace bookstore::platform
