#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "catalogue/book.h"
#include "json/fwd.h"
#include "orchestrator/storefront/site.h"

namespace bookstore::orchestrator {

// Returns the path of a book's web page, without the base path.
std::string book_page_path(const std::string& book_id);

// Describes a book and its offer in JSON-LD (https://schema.org/Book and /Product). Unknown values
// are omitted. `available` is the number of copies.
json::Value book_structured_data(const Site& site, const catalogue::Book& book,
                                 std::optional<int64_t> available);

}  // namespace bookstore::orchestrator
