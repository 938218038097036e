#pragma once

#include <string>
#include <vector>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// Normalised identity of the work that a book is an edition of, derived from its title and authors.
// The catalogue has no such field and lists a paperback and a hardback as separate books. Used to
// avoid recommending another edition of the same work.
struct Work {
  // Words of the title, without leading article, edition or series.
  std::vector<std::string> title;
  // Words after ':', ';', a dash or ", or ", without the edition.
  std::vector<std::string> subtitle;
  std::vector<std::string> author_words;  // Words of the authors' names.
};

Work work_of(const Book& book);

// Returns true if both are editions of one work. For example, "The Hobbit" matches "The Hobbit:
// Illustrated Edition" and "Der Hobbit", and "Moby Dick" matches "Moby-Dick; or, The Whale".
// Volumes of a series do not match, nor do translations with different titles.
bool same_work(const Work& a, const Work& b);

}  // namespace bookstore::suggestions
