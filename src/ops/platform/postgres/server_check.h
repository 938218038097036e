#pragma once

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "postgres/connection.h"
#include "terminal/console.h"

// The check of everything that the shop assumes about its PostgreSQL server, shared by `up`,
// `migrate`, `restore` and `status` (docs/deploy/postgresql.md). The functions block, change
// nothing, and accept an empty database. `url` connects as the database's owner.
namespace bookstore::platform {

// Names the oldest pgvector version to accept. --accept-pgvector sets it.
inline constexpr char kAcceptPgvectorVariable[] = "BOOKSTORE_ACCEPT_PGVECTOR";

struct ServerCheckOptions {
  bool service_roles = false;  // the owner maintains a role for each service
  // By service. If not empty, the roles are required and must end up with these passwords.
  std::map<std::string, std::string> role_passwords;
  bool running = false;  // the shop has started, so its pgvector version was accepted
};

// Each message states a problem and its remedy.
struct ServerReport {
  std::vector<std::string> errors;    // the shop would fail or lose data
  std::vector<std::string> warnings;  // the shop works
  bool commits_blocked = false;       // one of the errors is a missing synchronous standby

  // Adds the rows of a query with the columns `fatal` and `message`, or returns its error.
  absl::Status add(const absl::StatusOr<postgres::Result>& findings);
  // Returns FailedPrecondition with all errors, if there are any.
  absl::Status status() const;
  // Prints the warnings and returns status().
  absl::Status enforce(terminal::Console& console) const;
};

// Returns an error only if the server could not be examined. Uses up to two connections.
absl::StatusOr<ServerReport> inspect_server(const std::string& url,
                                            const ServerCheckOptions& options,
                                            const base::Clock& clock, base::Deadline deadline);

// Calls inspect_server() with a deadline of one minute, and enforces the report.
absl::Status check_server(const std::string& url, const ServerCheckOptions& options,
                          terminal::Console& console, const base::Clock& clock);

// The part of the check without which a dump cannot be restored. Returns FailedPrecondition.
absl::Status check_extension_schemas(postgres::Connection& connection, base::Deadline deadline);

}  // namespace bookstore::platform
