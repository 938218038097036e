#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "catalogue/import/book_row.h"

// The limits and text normalisation of a book, for every file format and for the admin API.
namespace bookstore::catalogue {

inline constexpr size_t kTitleBytesMax = 500;  // Also a subtitle and each other title.
// A person, a publisher, a series, a subject, an edition or a shelf location.
inline constexpr size_t kNameBytesMax = 200;
inline constexpr size_t kListItemsMax = 50;
inline constexpr size_t kVolumeBytesMax = 40;
inline constexpr size_t kBarcodeBytesMax = 64;
inline constexpr size_t kDescriptionBytesMax = 8'000;
inline constexpr size_t kConditionNoteBytesMax = 2'000;
inline constexpr size_t kUrlBytesMax = 2'000;
inline constexpr int64_t kStockMax = 1'000'000'000;
inline constexpr int32_t kPageCountMax = 100'000, kSalesRankMax = 1'000'000'000;
inline constexpr int32_t kYearMin = -4000, kYearMax = 2200;  // There is no year 0.

// Problems are named as in book_names.h, or "id", "currency", "stock" or "cover".
struct Validation {
  std::optional<RowProblem> refusal;  // If set, the row must not be stored.
  std::vector<RowProblem> warnings;   // Fields that were dropped, shortened or repaired.
};

// Normalises `row` in place, so that it can be stored. Idempotent and thread-safe.
// - Collapses whitespace, and removes empty and repeated list items. The description and the
//   condition note keep their line breaks. A list item may contain ';'. Text is not read as HTML.
// - Normalises the ISBN and the language. An empty language becomes "und".
// - Removes control characters, shortens text at a word boundary and cuts lists, with a warning.
// - Drops an invalid number, publication date, volume, language, barcode or cover URL with a
//   warning, and removes it from `row.replaced`, so that the stored value remains.
// - Refuses an invalid id, ISBN, price, currency, stock count or embargo date, and a title with
//   control characters or invalid UTF-8.
// An empty title and a price of 0 are valid, because the book may exist: see book_row.h.
Validation validate(BookRow& row);

// Like validate(), for input that a person can correct at once. Returns every violated requirement
// instead of repairing it. `row` may be stored only if there is none.
std::vector<RowProblem> validate_strictly(BookRow& row);

}  // namespace bookstore::catalogue
