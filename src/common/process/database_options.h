#pragma once

#include <string>

#include "base/status.h"
#include "postgres/connect.h"
#include "postgres/error.h"
#include "process/process.h"

namespace bookstore::process {

// Returns --database, and makes all connections of this process use --database-password-file.
// Returns an error if either is unusable. Inline, so that a service without a database does not
// load libpq. Also exports the count of damaged rows.
inline absl::StatusOr<std::string> configure_database(Process& process) {
  process.metrics().export_counter("bookstore_database_damaged_rows_total",
                                   "Reads of a database row with a value that cannot be used.", {},
                                   postgres::damaged_row_reads);
  const Options& options = process.options();
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_conninfo(options.text("database")));
  if (const std::string file = options.text("database-password-file"); !file.empty())
    BOOKSTORE_RETURN_IF_ERROR(postgres::use_password_file(file));
  return options.text("database");
}

}  // namespace bookstore::process
