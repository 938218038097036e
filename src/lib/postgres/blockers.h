#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "postgres/connection.h"

// Names the sessions that hold locks, as in "session 4711 (pg_dump, role shop)". Their SQL is left
// out, because it may contain secrets.
namespace bookstore::postgres {

// Describes up to three sessions that hold or await a table lock that excludes writers, each with
// one such table. Returns "" if there is none.
absl::StatusOr<std::string> describe_table_locks(Connection& connection, base::Deadline deadline);

// Returns the result of `work`, which uses `connection`. If that takes over a second, a second
// connection to `conninfo` looks for sessions that block it. `report` receives a message that
// names them, on another thread, when they change and every 10 s. A timeout names them too.
absl::Status report_blockers(Connection& connection, const std::string& conninfo,
                             const std::function<void(const std::string&)>& report,
                             const std::function<absl::Status()>& work);

}  // namespace bookstore::postgres
