#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "catalogue/book.h"

namespace bookstore::catalogue {

// The recognized CSV columns, in parsing order. kPrice is a decimal amount and kPriceMinor an
// integer in minor units; a file needs at most one of them.
enum class Column {
  kId,
  kIsbn13,
  kTitle,
  kAuthors,
  kYear,
  kLanguage,
  kSubjects,
  kDescription,
  kCurrency,  // Must precede the prices, which depend on it.
  kPriceMinor,
  kPrice,
  kStock,
  kCover
};
inline constexpr size_t kColumnKinds = 13;

// A parsed CSV row. An empty title or a price of 0 means that the row does not provide the value.
struct BookRow {
  Book book;
  std::optional<int64_t> stock;  // Copies counted on the shelf; nullopt if the row has no count.
  std::string cover_url;         // URL of the cover image; empty if the row has none.
  bool by_isbn = false;          // The file has no id column; match the book by ISBN.
};

// A validation error of one row, worded for the bookseller.
struct BadRow {
  std::string column;  // Empty if the error concerns the whole row.
  std::string reason;
};

// Converts the records of a bookseller's CSV file to books, for import_csv(). Columns are
// identified by header name or a common alias, in any order and case, and most are optional.
// Immutable after construction. Thread-safe.
class BookCsvParser {
 public:
  // Creates a parser from the header record `names`. `currency` (ISO 4217, or empty) is the default
  // for rows that do not specify one. Requires an id or ISBN column, at least one other known
  // column, and a currency for prices in minor units. Returns an error message if one of them is
  // missing or two columns have the same meaning and neither takes precedence.
  static std::variant<BookCsvParser, std::string> read_header(std::span<const std::string> names,
                                                              std::string currency = "");

  // Normalizes and validates one record. Items of list fields are separated by ';'. Returns the
  // error of the first invalid column, if any.
  std::variant<BookRow, BadRow> read(std::span<const std::string> fields) const;

  // Returns a label for the row in error reports: its title, else its ISBN, else its id. Returns an
  // empty string if it has none of them.
  std::string row_label(std::span<const std::string> fields) const;

  // Returns the header names of the unrecognized or redundant columns.
  const std::vector<std::string>& ignored() const { return ignored_; }

  // Returns one line per column with its canonical name and aliases, for --help.
  static std::string describe_names();

 private:
  BookCsvParser() { positions_.fill(kAbsent); }
  bool has(Column column) const { return positions_[static_cast<size_t>(column)] != kAbsent; }
  std::string missing_columns() const;

  static constexpr size_t kAbsent = static_cast<size_t>(-1);
  std::array<size_t, kColumnKinds> positions_;  // Field index of each column, or kAbsent.
  size_t field_count_ = 0;
  std::string currency_;
  std::vector<std::string> ignored_;
};

// Returns true if all fields are blank, as in the trailing rows that spreadsheets export.
bool blank(std::span<const std::string> fields);

}  // namespace bookstore::catalogue
