#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "catalogue/store.h"
#include "contracts/methods.h"
#include "json/fwd.h"

namespace bookstore::catalogue_routes {

// Returns the URL path of the cover image `name`.
std::string cover_path(const std::string& name);

// Returns the members that the public API and the admin API have in common: those of `book` itself,
// without its cover. Empty optional members are omitted.
json::Object book_fields_json(const catalogue::Book& book);
// Returns the short form of a book in the `other_offers` of another one.
json::Object offer_json(const catalogue::Book& book, std::optional<int64_t> available);
// Returns the API representation of a book. `available` is the number of copies in stock; the
// field is omitted if it is unknown, and is 0 before the book's `on_sale_date`.
json::Object book_json(const catalogue::Book& book, std::optional<int64_t> available);
// Returns the URL path of a book.
std::string book_path(const std::string& book_id);

// Returns the API representation of a suggestion, with a link to its book.
json::Object suggestion_json(const contracts::suggestions::Suggestion& suggestion);

}  // namespace bookstore::catalogue_routes
