#pragma once

#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "money/money.h"

namespace bookstore::catalogue {

// Metadata of a book's cover image (table catalogue.cover). `name` is derived from its content
// hash.
struct CoverImage {
  std::string name;
  int32_t width = 0, height = 0;  // In pixels.
  friend bool operator==(const CoverImage&, const CoverImage&) = default;
};

// The enumerations below are stored and served under the names in book_names.h.
enum class Role {
  kEditor,
  kTranslator,
  kIllustrator,
  kPhotographer,
  kIntroduction,
  kNarrator,
  kOther
};

enum class Binding {
  kUnknown,
  kHardcover,
  kPaperback,
  kBoardBook,
  kSpiral,
  kLeather,
  kAudio,
  kOther
};

// Whether the supplier can deliver the book. It never affects the shop's own stock.
enum class Availability {
  kUnknown,
  kAvailable,
  kForthcoming,
  kTemporarilyUnavailable,
  kOutOfPrint
};

// The grade of the copies. kUsed is a used copy without a grade.
enum class Condition { kNew, kLikeNew, kVeryGood, kGood, kAcceptable, kPoor, kUsed };

// Shoppers see and buy only the books that are on sale. The others keep all their data.
enum class SaleStatus {
  kOnSale,
  kOffSale,  // The owner's decision, which only the owner reverses.
  kDelisted  // A supplier or a complete file no longer lists the book. Listing it reverses this.
};

// A person or organisation who worked on a book and is not one of its authors.
struct Contributor {
  std::string name;
  Role role = Role::kOther;
  friend bool operator==(const Contributor&, const Contributor&) = default;
};

// A catalogue entry (table catalogue.book), shared by import, search and the HTTP API. It is one
// offer with its own price and stock, so new and used copies of an ISBN are separate entries. An
// empty string means that the value is unknown.
struct Book {
  std::string id;
  std::optional<std::string> isbn13;
  std::string title;
  std::vector<std::string> authors;  // May be empty, e.g. for a dictionary or an atlas.
  std::optional<int32_t> year;       // Year of first publication; negative for BCE.
  std::string language;              // Result of language_code(); "und" if unknown.
  std::vector<std::string> subjects;
  std::string description;  // Paragraphs are separated by line breaks.
  money::Money price;
  int64_t initial_stock = 0;        // Copies at the first import, not the current level.
  std::optional<CoverImage> cover;  // If absent, the web pages draw a placeholder.
  std::string subtitle = {};
  std::vector<Contributor> contributors = {};
  std::string publisher = {};
  Binding binding = Binding::kUnknown;
  std::string series = {};
  std::string volume = {};  // Position in the series: "3", "3.5", or "1-3" for a set.
  std::vector<std::string> other_titles = {};  // Original, former and alternative titles.
  std::string publication_date = {};           // Of this edition: YYYY, YYYY-MM or YYYY-MM-DD.
  Availability availability = Availability::kUnknown;
  Condition condition = Condition::kNew;
  std::string condition_note = {};
  // Numbers on the book other than its ISBN, such as a UPC, an ISSN, an ASIN or the shop's label.
  std::vector<std::string> barcodes = {};
  std::string edition = {};  // A statement such as "2nd, revised", or only a number.
  std::optional<int32_t> page_count = {};
  std::string shelf_location = {};         // Never shown to shoppers.
  std::optional<int32_t> sales_rank = {};  // 1 sells best.
  bool staff_pick = false;
  std::string embargo_date = {};  // The first day of sale: YYYY-MM-DD.
  SaleStatus status = SaleStatus::kOnSale;
  // The sorted names of the fields that a supplier's feed does not change (docs/adr/0130).
  std::vector<std::string> protected_fields = {};
  // Set only while the book may not be sold yet: YYYY-MM-DD. The database derives it on reading.
  std::string on_sale_date = {};
  friend bool operator==(const Book&, const Book&) = default;
};

// Columns of the project's own CSV format, in order. tables/table_source.h also reads other
// layouts.
inline constexpr std::string_view kColumns[] = {
    "id",       "isbn13",      "title",       "authors",  "year", "language",
    "subjects", "description", "price_minor", "currency", "stock"};
inline constexpr size_t kColumnCount = std::size(kColumns);

}  // namespace bookstore::catalogue
