#pragma once

#include <filesystem>
#include <map>

#include "absl/status/statusor.h"

namespace bookstore::platform {

// Major version → folder of the server's programs.
using PostgresVersions = std::map<int, std::filesystem::path>;

// What the distribution has installed, or what BOOKSTORE_POSTGRES_BIN names.
absl::StatusOr<PostgresVersions> installed_postgres();

// The major version that made a database; 0 when there is none in the folder.
int version_of_database(const std::filesystem::path& data);

// The programs that open the database in `data`: a server reads its own major version's files
// alone. Where there is none yet, the newest. An error says which packages are missing.
absl::StatusOr<std::filesystem::path> choose_postgres(const PostgresVersions& installed,
                                                      const std::filesystem::path& data);

}  // namespace bookstore::platform
