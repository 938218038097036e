#pragma once

#include <optional>
#include <string>

#include "catalogue/import/book_csv.h"

namespace bookstore::catalogue {

// Validates one CSV field and stores its value in `row`. Used by BookCsvParser. The currency column
// must be read before a price column. Returns an empty string on success. Otherwise returns an
// error message, or the violated requirement ("is at most 500 bytes"), which BookCsvParser rewords
// to "must be …".
std::string read_field(Column column, const std::string& text, BookRow& row);

}  // namespace bookstore::catalogue
