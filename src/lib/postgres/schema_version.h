#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "postgres/pool.h"

namespace bookstore::postgres {

// Returns the number of the newest file in db/migrations when this program was built.
int built_schema_version();

// Returns the SHA-256 checksums of those files in order, separated by semicolons.
std::string_view built_schema_checksums();

// Returns the same for the files that were applied to the database, or "" if there are none.
absl::StatusOr<std::string> applied_schema_checksums(Connection& connection,
                                                     base::Deadline deadline);

// Returns OK if `checksums` lists the files of this program, or of an older or newer release: one
// list must be a prefix of the other. Otherwise, and for an empty list, returns FAILED_PRECONDITION
// with the steps to start a new shop (docs/adr/0105). `subject` names what has the checksums, and
// `export_option` selects it in the command `export`.
absl::Status check_schema_checksums(std::string_view checksums, const std::string& subject,
                                    const std::string& export_option);

// Applies check_schema_checksums() to a database, unless it is empty. Changes nothing.
absl::Status check_schema_files(Connection& connection, base::Deadline deadline);
// The same on a connection of `pool`. Blocks for up to 10 s.
absl::Status check_schema_files(Pool& pool);

// Returns OK if the database passes check_schema_files() and has at least built_schema_version(). A
// newer schema is logged: it is normal after a rollback. Otherwise returns FAILED_PRECONDITION with
// the remedy, or the database's error. Blocks for up to 3 s.
absl::Status check_schema_version(Pool& pool);

}  // namespace bookstore::postgres
