#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "postgres/migrate.h"
#include "terminal/console.h"

// The steps with which `up` and `migrate` prepare the database at `url`. They are idempotent,
// block, and print their progress to `console`.
namespace bookstore::platform {

inline constexpr base::DurationMs kMigrationsTimeoutMs = 900'000;  // one may rewrite every book

// Applies the new files of db/migrations, and names the sessions that it waits for. Also adapts
// the stored transaction ids if the database was moved to another server.
absl::StatusOr<postgres::MigrationReport> migrate_schema(const std::string& url,
                                                         terminal::Console& console,
                                                         const base::Clock& clock);
// The same on an open connection to `url`, without printing the result.
absl::StatusOr<postgres::MigrationReport> migrate_schema(postgres::Connection& connection,
                                                         const std::string& url,
                                                         terminal::Console& console,
                                                         postgres::NewerSchema newer);

// Imports data/catalogue.csv if the catalogue has no book and the shop has never been live.
absl::Status load_sample_catalogue(const std::string& url, terminal::Console& console,
                                   const base::Clock& clock);

}  // namespace bookstore::platform
