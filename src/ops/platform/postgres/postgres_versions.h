#pragma once

#include <filesystem>
#include <map>

#include "absl/status/statusor.h"

namespace bookstore::platform {

// Maps each installed PostgreSQL major version to the folder of its binaries. Used by
// EmbeddedPostgres to select a server.
using PostgresVersions = std::map<int, std::filesystem::path>;

// Returns the versions under /usr/lib/postgresql and the one in BOOKSTORE_POSTGRES_BIN, which
// replaces an equal version. Returns NotFound if there is none.
absl::StatusOr<PostgresVersions> installed_postgres();

// Returns the major version that created the database in `data`, or 0 if there is no database.
int version_of_database(const std::filesystem::path& data);

// Returns the binaries for the database in `data`, since a server can only read the files of its
// own major version. A new database gets those in BOOKSTORE_POSTGRES_BIN, or else the newest.
// Returns FailedPrecondition, naming what to install, if the required version is missing.
// `installed` must not be empty.
absl::StatusOr<std::filesystem::path> choose_postgres(const PostgresVersions& installed,
                                                      const std::filesystem::path& data);

// Returns the oldest installed version that is at least `major`. pg_dump cannot read a newer
// server, and the archive of a newer pg_dump may not load into the version that it came from.
// Returns FailedPrecondition, naming the package to install, if there is none.
absl::StatusOr<int> choose_client_version(const PostgresVersions& installed, int major);

}  // namespace bookstore::platform
