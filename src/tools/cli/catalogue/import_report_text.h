#pragma once

#include "base/clock.h"
#include "catalogue/import/book_source.h"
#include "cli/commands.h"
#include "terminal/console.h"

namespace bookstore::cli {

// Prints the report of `bookstore import` to `console`, ending with the totals.
void print_import_report(const catalogue::ImportReport& report, const ImportOptions& options,
                         base::WallMs counted_at_ms, terminal::Console& console);

// Prints the ignored columns, the warnings about the whole file and the read error to stderr.
void print_import_warnings(const catalogue::ImportReport& report, const ImportOptions& options);

}  // namespace bookstore::cli
