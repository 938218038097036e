#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "catalogue/series.h"
#include "catalogue/work.h"
#include "suggestions/book.h"

// Reads the series of a book from its series field or its title. All functions are pure.
namespace bookstore::suggestions {

using catalogue::is_placeholder_author;
using catalogue::SeriesEntry;
using catalogue::Volumes;

struct SeriesPosition {
  std::vector<SeriesEntry> entries;  // "Mort (Death, #1; Discworld, #4)" has two.
  std::string title_prefix;  // The first two words in lowercase, or "" if there are fewer than 3.
};

// Returns the series_in_title() and the prefix of a title.
SeriesPosition parse_series(const std::string& title);

// Like parse_series(), but the book's series field comes first. It replaces what the title states
// about the same series, and any entry that only resembles a volume.
SeriesPosition series_position(const Book& book);

// Returns the name of the first series in a title, or "" if there is none.
std::string series_of(const std::string& title);

// Returns true if `book` is the single volume that directly follows `other` in one of its series.
bool follows(const SeriesPosition& book, const SeriesPosition& other);

// Returns true if `book` follows() `other` and they share an author.
bool is_next_volume(const Book& book, const Book& other);

// Returns true if the books have the same series name, or share an author and the first two words
// of a longer title ("Harry Potter and …").
bool same_series(const Book& a, const Book& b);
// The same for titles that have been parsed already.
bool same_series(const SeriesPosition& a, const SeriesPosition& b, bool author_shared);

// Compares two names, ignoring spaces after a full stop: "J.K. Rowling" is "J. K. Rowling".
bool same_name(std::string_view a, std::string_view b);

// Returns true if one of the authors of `book` has the same_name() as `author`.
bool has_author(const Book& book, std::string_view author);

// Returns true if both books name the same author, other than a placeholder.
bool share_author(const Book& a, const Book& b);

}  // namespace bookstore::suggestions
