#pragma once

#include <cstddef>
#include <vector>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// How a list is kept from showing one book twenty times.
struct DiversityRule {
  // 1: by score alone; 0: by difference alone (lambda of Carbonell and Goldstein, 1998).
  double relevance = 0.95;
  // Books of one author, and of one series, in a list of `limit`: at least one.
  double author_share = 0.25;
  double series_share = 0.2;
};

// How much two books look alike on a shelf, 0..1: half for a shared author, half for the share of
// their subjects that both have.
double likeness(const Book& a, const Book& b);

struct Scored {
  const Book* book = nullptr;
  double score = 0;  // 0..1
};

// At most `limit` places in `candidates`, chosen one by one by maximal marginal relevance: each
// next one is what is best by relevance * score - (1 - relevance) * likeness to the nearest chosen
// one. Another edition of a chosen book is left out, and so is one whose author or series has its
// share already, even when the list stays shorter. The earlier of two equal ones wins. The result
// is in the order of choice.
std::vector<size_t> choose_diverse(const std::vector<Scored>& candidates, size_t limit,
                                   const DiversityRule& rule);

}  // namespace bookstore::suggestions
