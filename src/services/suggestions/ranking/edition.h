#pragma once

#include <string>
#include <vector>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// What a title and its authors say of the work that a book is an edition of: the catalogue has no
// such field, and a paperback and a hardback are two books to it.
struct Work {
  std::vector<std::string> title;  // its words without an article, what names an edition, a series
  std::vector<std::string> subtitle;  // the same of what stands after ':', ';', a dash or ", or "
  std::vector<std::string> names;     // of its authors, word by word
};

Work work_of(const Book& book);

// Nobody wants the second when they have the first: "The Hobbit" and "The Hobbit: Illustrated
// Edition", "Moby Dick" and "Moby-Dick; or, The Whale", "Der Hobbit". Volumes of a series are
// different works; so are translations whose titles have nothing in common.
bool same_work(const Work& a, const Work& b);

}  // namespace bookstore::suggestions
