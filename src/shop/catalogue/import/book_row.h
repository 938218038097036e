#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "catalogue/book.h"
#include "catalogue/book_fields.h"

namespace bookstore::catalogue {

enum class RowAction {
  kUpsert,
  kWithdraw,  // The shop does not offer the book, as with a draft: Store::take_off_sale().
  kDelist     // The supplier has deleted its record: Store::delist().
};

// What a file states about one book. An attribute of `book` that has its empty value (a price of 0,
// the language "und", Condition::kNew) keeps the stored value, unless it is in `replaced`.
struct BookRow {
  Book book;
  std::optional<int64_t> stock;  // Copies counted on the shelf; nullopt if the row has no count.
  std::string cover_url;         // URL of the cover image; empty if the row has none.
  bool by_isbn = false;          // The row has no id: `book.id` is the ISBN, to be matched.
  std::set<Field> replaced = {};
  RowAction action = RowAction::kUpsert;
  // The stock that an export wrote into this row. A `stock` that equals it is not a new count.
  std::optional<int64_t> exported_stock = {};
  // The subjects are derived from codes alone, so they do not replace stored ones.
  bool only_broad_subjects = false;
  std::vector<std::string> release_fields = {};  // To remove from Book::protected_fields.
};

// A problem with one row, worded for the bookseller.
struct RowProblem {
  std::string field;  // Empty if the problem concerns the whole row.
  std::string reason;
  friend bool operator==(const RowProblem&, const RowProblem&) = default;
};

// Decides which offer a row refers to (docs/adr/0083). Pure functions.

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
// - otherwise, if the row is only a stock count or a status, the one offer that does not contradict
// it. Offers that are on sale have precedence, and then delisted ones. Returns a problem if several
// offers match.
std::variant<OfferMatch, RowProblem> match_offer(const BookRow& row, const BooksById& books);

// Merges an imported row with the stored version of the same book. Pure functions, used by the
// importer.

// Fills the fields that `row` does not provide from `existing`, and gives the row the existing id.
// A field in `row.replaced` counts as provided even if it is empty. A volume is not kept for
// another series, nor a condition note for another condition. A delisted book is on sale again.
void merge_existing(BookRow& row, const Book& existing);

// The name of the cover in Book::protected_fields. The other names are those of Field.
inline constexpr char kCoverField[] = "cover_url";

// Returns true for the name of a field that a feed can change.
bool is_protectable(std::string_view name);

// For a merged row from the owner: protects the fields that `row` or `existing` protect and those
// in which they differ, except `row.release_fields`. A change to a used copy protects nothing,
// because feeds describe new books.
void protect_edits(BookRow& row, const Book& existing, std::string_view existing_cover_url);

// For a merged row from a feed: restores the protected fields of `existing`.
void keep_protected(BookRow& row, const Book& existing);

// Returns the fields that a new book requires but `row` lacks, e.g. "title, price", or an empty
// string if there are none.
std::string missing_required_fields(const BookRow& row);

// Describes the differences for a dry-run report, e.g. "price EUR 9.45 → EUR 945.00, authors Lewis
// Carroll → none". Returns an empty string if there are none.
std::string describe_changes(const Book& before, const Book& after);

}  // namespace bookstore::catalogue
