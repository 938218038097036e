#pragma once

#include <string>

#include "catalogue/import/book_row.h"

// Merges an imported row with the stored version of the same book. Pure functions, used by the
// importer.
namespace bookstore::catalogue {

// Fills the fields that `row` does not provide from `existing`, and gives the row the existing id.
// A field in `row.replaced` counts as provided even if it is empty. A volume is not kept for
// another series, nor a condition note for another condition.
void merge_existing(BookRow& row, const Book& existing);

// Returns the fields that a new book requires but `row` lacks, e.g. "title, price", or an empty
// string if there are none.
std::string missing_required_fields(const BookRow& row);

// Describes the differences for a dry-run report, e.g. "price EUR 9.45 → EUR 945.00, authors Lewis
// Carroll → none". Returns an empty string if there are none.
std::string describe_changes(const Book& before, const Book& after);

}  // namespace bookstore::catalogue
