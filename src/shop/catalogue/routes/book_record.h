#pragma once

#include <string>
#include <vector>

#include "catalogue/book_edit.h"
#include "http/problem.h"
#include "json/fwd.h"

// The JSON form of a book in the admin API (BookRecord in schemas.json). Pure functions.
namespace bookstore::catalogue_routes {

json::Object book_record_json(const catalogue::EditableBook& book);

// Reads and validates a record. `path_id` is the id of the book that it replaces, or empty for a
// new book, whose id is optional. The row may be stored only if nothing was appended to `errors`.
catalogue::BookRow read_book_record(const json::Value& record, const std::string& path_id,
                                    std::vector<http::ProblemError>& errors);

}  // namespace bookstore::catalogue_routes
