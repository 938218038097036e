#pragma once

#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/money.h"

namespace bookstore::catalogue {

// Metadata of a book's cover image (table catalogue.cover). `name` is derived from its content
// hash.
struct CoverImage {
  std::string name;
  int32_t width = 0, height = 0;  // In pixels.
  friend bool operator==(const CoverImage&, const CoverImage&) = default;
};

// A catalogue entry (table catalogue.book), shared by import, search and the HTTP API.
struct Book {
  std::string id;
  std::optional<std::string> isbn13;
  std::string title;
  std::vector<std::string> authors;  // May be empty, e.g. for a dictionary or an atlas.
  std::optional<int32_t> year;       // Year of first publication; negative for BCE.
  std::string language;              // Result of language_code(); "und" if unknown.
  std::vector<std::string> subjects;
  std::string description;  // Paragraphs are separated by line breaks.
  base::Money price;
  int64_t initial_stock = 0;        // Copies at the first import, not the current level.
  std::optional<CoverImage> cover;  // If absent, the web pages draw a placeholder.
  friend bool operator==(const Book&, const Book&) = default;
};

// Columns of the project's own CSV format, in order. import/book_csv.h also accepts other layouts.
inline constexpr std::string_view kColumns[] = {
    "id",       "isbn13",      "title",       "authors",  "year", "language",
    "subjects", "description", "price_minor", "currency", "stock"};
inline constexpr size_t kColumnCount = std::size(kColumns);

}  // namespace bookstore::catalogue
