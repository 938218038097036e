#pragma once

#include <string>

#include "catalogue/import/book_csv.h"

// A row of a table, beside what the shop knows of its book already. Pure.
namespace bookstore::catalogue {

// What the row leaves empty, or its table has no column for, stays as it is known; the id is the
// known book's.
void complete(BookRow& row, const Book& known);

// What a new book needs and the row does not have: "title, price"; empty when it has all of it.
std::string lacking(const BookRow& row);

// For who checks an import: "price EUR 9.45 → EUR 945.00, authors Lewis Carroll → none"; empty when
// nothing differs.
std::string describe_changes(const Book& before, const Book& after);

}  // namespace bookstore::catalogue
