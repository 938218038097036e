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

// What a column can be. `price` has decimals, `price_minor` has none; one of them is enough.
enum class Column {
  kId,
  kIsbn13,
  kTitle,
  kAuthors,
  kYear,
  kLanguage,
  kSubjects,
  kDescription,
  kCurrency,  // before the prices, which need it
  kPriceMinor,
  kPrice,
  kStock,
  kCover
};
inline constexpr size_t kColumnKinds = 13;

struct BookRow {
  Book book;
  std::optional<int64_t> stock;  // copies counted on the shelf; empty: nobody counted
  std::string cover_url;         // where a picture of the book is; empty: the table names none
  bool by_isbn = false;          // the table has no ids: the book with this ISBN is meant
};

// Why a row is no book: the column and what is wrong, for the person who wrote it.
struct BadRow {
  std::string column;  // empty when the row as a whole is wrong
  std::string reason;
};

// A bookseller's table, whose columns are found by name: in any order and case, under other usual
// names too, some of them missing. Pure; reading is const and safe from any thread.
class BookTable {
 public:
  // `names` is the first record; `currency` (ISO 4217, or empty) is that of rows which name none.
  // Else a sentence: what is missing, or which two columns are one.
  static std::variant<BookTable, std::string> read_header(std::span<const std::string> names,
                                                          std::string currency = "");

  // Cleans every field before it looks at it. Lists are separated by ';'. The first wrong column
  // is named.
  std::variant<BookRow, BadRow> read(std::span<const std::string> fields) const;

  // What a person would call the row: its title, or else its number. Empty where neither is there.
  std::string name_of(std::span<const std::string> fields) const;

  // Names that mean nothing here, as they were written.
  const std::vector<std::string>& ignored() const { return ignored_; }

  // "title (or booktitle)", one line a column: for the command's help.
  static std::string describe_names();

 private:
  BookTable() { places_.fill(kNowhere); }
  bool has(Column column) const { return places_[static_cast<size_t>(column)] != kNowhere; }
  std::string missing() const;

  static constexpr size_t kNowhere = static_cast<size_t>(-1);
  std::array<size_t, kColumnKinds> places_;  // of each column in a row
  size_t width_ = 0;
  std::string currency_;
  std::vector<std::string> ignored_;
};

// Every field is empty, as spreadsheets write rows below the last one.
bool blank(std::span<const std::string> fields);

}  // namespace bookstore::catalogue
