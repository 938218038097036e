#pragma once

#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/money.h"

namespace bookstore::catalogue {

// A picture of a book, as catalogue.cover has it.
struct CoverPicture {
  std::string name;
  int32_t width = 0, height = 0;  // pixels
  friend bool operator==(const CoverPicture&, const CoverPicture&) = default;
};

// One book, as catalogue.book has it.
struct Book {
  std::string id;
  std::optional<std::string> isbn13;
  std::string title;
  std::vector<std::string> authors;  // none of a dictionary or an atlas
  std::optional<int32_t> year;       // of the first publication; negative before our era
  std::string language;              // as language_code() gives it; "und": not known
  std::vector<std::string> subjects;
  std::string description;  // paragraphs end with a line break
  base::Money price;
  int64_t initial_stock = 0;          // where the stock started; inventory knows what is left
  std::optional<CoverPicture> cover;  // none: pages draw one
  friend bool operator==(const Book&, const Book&) = default;
};

// The columns of our own CSV files, in this order. Other tables are read too: book_csv.h.
inline constexpr std::string_view kColumns[] = {
    "id",       "isbn13",      "title",       "authors",  "year", "language",
    "subjects", "description", "price_minor", "currency", "stock"};
inline constexpr size_t kColumnCount = std::size(kColumns);

}  // namespace bookstore::catalogue
