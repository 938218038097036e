#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "catalogue/book.h"

namespace bookstore::catalogue {

// The attributes of a Book that an import or an edit can replace.
enum class Field {
  kIsbn13,
  kTitle,
  kSubtitle,
  kAuthors,
  kContributors,
  kPublisher,
  kBinding,
  kSeries,
  kVolume,
  kOtherTitles,
  kYear,
  kPublicationDate,
  kLanguage,
  kSubjects,
  kDescription,
  kPrice,
  kAvailability,
  kCondition,
  kConditionNote,
  kBarcodes
};

enum class RowAction {
  kUpsert,
  kWithdraw,  // The shop does not offer the book, as with a draft: remove it from the catalogue.
  kDelist     // The supplier has deleted its record: remove the book unless the shop has copies.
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
};

// A problem with one row, worded for the bookseller.
struct RowProblem {
  std::string field;  // Empty if the problem concerns the whole row.
  std::string reason;
  friend bool operator==(const RowProblem&, const RowProblem&) = default;
};

}  // namespace bookstore::catalogue
