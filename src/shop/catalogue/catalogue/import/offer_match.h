#pragma once

#include <map>
#include <string>
#include <variant>

#include "catalogue/import/book_row.h"

// Decides which offer a row refers to (docs/adr/0083). Pure functions.
namespace bookstore::catalogue {

using BooksById = std::map<std::string, Book>;

struct OfferMatch {
  std::string id;                // Of the stored offer, or for the offer that the row creates.
  const Book* stored = nullptr;  // Null if the offer does not exist.
};

// Returns the id of `row`. Without an id, that is the ISBN for new copies. For used copies, it is
// the ISBN, the grade and a hash of the condition note, as in "9780306406157-good-1c9e03b2".
std::string offer_id(const BookRow& row);

// Finds the offer of `row` in `books`, which must include the stored books with the row's ISBN or
// its offer_id(). A row without an id matches
// - the new offer of its ISBN, if the row is new or has no condition;
// - the used offer with the same grade and note, if the row is used;
// - otherwise, if the row is only a stock count, the one offer that does not contradict it.
// Returns a problem if several offers match.
std::variant<OfferMatch, RowProblem> match_offer(const BookRow& row, const BooksById& books);

}  // namespace bookstore::catalogue
