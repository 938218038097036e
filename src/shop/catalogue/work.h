#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "catalogue/book.h"

// Decides which books are offers of one work: its copies, formats and editions (docs/adr/0131).
// Store::upsert() stores the result for lists, search and suggestions. All functions are pure.
namespace bookstore::catalogue {

// Splits UTF-8 text into lowercase words without accents. "&" and "/" become the word "and", and
// "C++" and "C#" stay distinct.
std::vector<std::string> folded_words(std::string_view text);

// Returns true for a folded word such as "the" or "das".
bool is_article(const std::string& word);

// Returns true for names such as "Anonymous" and "Various", which do not identify an author.
bool is_placeholder_author(std::string_view name);

struct ParsedTitle {
  // Words of the title, without leading article, edition or series.
  std::vector<std::string> title;
  // `title` in a form that is equal for more editions, such as "1984" and "Nineteen Eighty-Four".
  std::string key;
  // Words after ':', ';' or a dash, or else those of the subtitle field, and then those in
  // brackets. Without edition and series.
  std::vector<std::string> subtitle;
};

ParsedTitle parse_title(std::string_view title, std::string_view subtitle);

// Returns true if the titles are equal, or if one only adds a subtitle that names no volume.
bool may_be_one_title(const ParsedTitle& a, const ParsedTitle& b);

// Returns hashes of the ISBN, and of each title with the first author. group_works() links only
// books that share one, so an index on them finds the books that a change can affect.
std::vector<int64_t> work_keys(const Book& book);

// Returns the work id of each book: the lowest id among the offers of its work, or "" for an only
// offer or one that is not on sale. The result does not depend on the order of `books`.
//
// Books are linked by their ISBN, or by their first author and a title or other title. Different
// subtitles or volumes of one series separate them. A title without a subtitle is linked to one
// with a subtitle only if there is a single such subtitle and it describes the book.
std::vector<std::string> group_works(std::span<const Book> books);

}  // namespace bookstore::catalogue
