#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Reads series and volume numbers, for search and suggestions. All functions are pure.
namespace bookstore::catalogue {

// The volume numbers of a book. They differ for a set ("#1-3") and may be fractional ("#3.5").
struct Volumes {
  double first = 0, last = 0;
};

struct SeriesEntry {
  std::string name;                // Lowercase, without a leading "the" or a trailing "series".
  std::optional<Volumes> volumes;  // Nullopt if the number may not be a volume, as in "Henry IV".
  // The series is given in brackets or in its own field, so it is certain. "Apollo 13" only
  // resembles a volume.
  bool bracketed = false;
};

// Recognises numbered titles, such as "Caliban's War (The Expanse, #2)", "Caliban's War (Book Two
// of the Expanse)", "Berserk 3", "Berserk, Vol. 3: Subtitle" and "Earthsea, Books 1-3". "Mort
// (Death, #1; Discworld, #4)" has two entries.
std::vector<SeriesEntry> series_in_title(std::string_view title);

// Returns the entry for Book::series, which must not be empty, and Book::volume.
SeriesEntry series_of_fields(std::string_view series, std::string_view volume);

// Parses a lowercase word such as "3", "3.5", "iii", "three" or "1-3". Numbers are below 100,000.
std::optional<Volumes> read_volumes(std::string_view word);

// Converts "Band 3", "Vol. III", "Book Three" and "003" to "3". Returns other text, such as "Spring
// 2024", unchanged.
std::string plain_volume(const std::string& volume);

// Returns true for lowercase words that introduce a volume number, such as "book", "vol" or "band".
bool is_volume_word(std::string_view word);

}  // namespace bookstore::catalogue
