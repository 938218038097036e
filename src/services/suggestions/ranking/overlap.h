#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "suggestions/book.h"
#include "suggestions/ranking/series.h"

namespace bookstore::suggestions {

// Normalised identity of the work that a book is an edition of, derived from its title and authors.
// The catalogue has no such field and lists a paperback and a hardback as separate books. Used to
// avoid recommending another edition of the same work, or a set that contains it.
struct Work {
  std::string isbn13;  // Empty if unknown.
  // Words of the title, without leading article, edition or series.
  std::vector<std::string> title;
  // `title` in a form that is equal for more editions, such as "1984" and "Nineteen Eighty-Four".
  std::string key;
  // Words after ':', ';', a dash or ", or ", without the edition.
  std::vector<std::string> subtitle;
  std::vector<std::string> author_words;  // Words of the authors' names, without initials.
  std::vector<std::string> first_author;  // Sorted words of the first name that is no placeholder.
  SeriesPosition position;

  enum class Contents {
    kOneWork,
    kJoined,  // The title has "and", "&" or "/", so it may join the titles of several works.
    kNamed,   // A set that gives its series and volumes: "Dune Set (Dune, #1-3)".
    kOpen,    // A set that may contain any book by its author: "Collected Novels".
  };
  Contents contents = Contents::kOneWork;
};

Work work_of(const Book& book);

// Returns true if an owner of one book already has some or all of the other. Symmetric.
// - Offers of one ISBN match, whatever their titles.
// - Editions match: "The Hobbit", "The Annotated Hobbit" and "Der Hobbit". Volumes of a
//   series do not, nor do editions with different titles.
// - A set or omnibus matches the books in it: "Animal Farm / 1984" and "1984", or "#1-3" and "#2".
//   If its title does not list its contents, it matches every book by its first author that is not
//   marked as part of another series.
bool overlaps(const Work& a, const Work& b);

// Splits UTF-8 text into lowercase words without accents. "&" and "/" become the word "and".
std::vector<std::string> folded_words(std::string_view text);

}  // namespace bookstore::suggestions
