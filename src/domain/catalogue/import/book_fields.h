#pragma once

#include <optional>
#include <string>

#include "catalogue/import/book_csv.h"

namespace bookstore::catalogue {

// Sets what one field says in `row`; the price needs the currency's column read before. Empty, or
// what is wrong with the text: "is at most 500 bytes".
std::string read_field(Column column, const std::string& text, BookRow& row);

}  // namespace bookstore::catalogue
