#pragma once

#include <string>
#include <vector>

#include "catalogue/work.h"
#include "suggestions/book.h"
#include "suggestions/ranking/series.h"

namespace bookstore::suggestions {

// What a book contains. A suggestion must not repeat any part of a book that the shopper has.
struct Work : catalogue::ParsedTitle {
  std::string id;                              // Book::work_id.
  std::vector<std::string> author_words = {};  // Words of the authors' names, without initials.
  std::vector<std::string> first_author =
      {};  // Sorted words of the first name that is no placeholder.
  SeriesPosition position = {};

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
// - The offers of a work (catalogue/work.h) match. So do titles by one author that the catalogue
//   keeps apart only because it cannot be sure; see catalogue::may_be_one_title().
// - A set or omnibus matches the books in it: "Animal Farm / 1984" and "1984", or "#1-3" and "#2".
//   If its title does not list its contents, it matches every book by its first author that is not
//   marked as part of another series.
bool overlaps(const Work& a, const Work& b);

}  // namespace bookstore::suggestions
