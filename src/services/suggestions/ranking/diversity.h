#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// Parameters of the diversity re-ranking, which keeps a list of recommendations from being
// dominated by one author, series or subject. It is the last stage of rank() (ranking.h).
struct DiversityConfig {
  // Lambda of maximal marginal relevance (Carbonell and Goldstein, 1998). 1 uses only the score; 0
  // uses only diversity.
  double relevance = 0.95;
  // Maximum fraction of the list per author and per series, rounded up to at least one book.
  double author_share = 0.25;
  double series_share = 0.2;
  // Places that would stay empty go to the first candidates that only these shares excluded.
  bool fill = false;
};

// Returns a similarity in 0..1: 0.5 for a shared author, plus 0.5 times the Jaccard index of the
// subjects.
double metadata_similarity(const Book& a, const Book& b);

struct Scored {
  const Book* book = nullptr;
  double score = 0;  // 0..1
  // The index of an earlier candidate that must be selected or skipped before this one.
  std::optional<size_t> after = {};
};

// Selects up to `limit` candidates by maximal marginal relevance and returns their indices in
// selection order. Each step takes the candidate that maximises relevance * score - (1 - relevance)
// * (highest metadata_similarity() to a selected book). Ties go to the earlier candidate.
//
// Skips editions and sets of selected books (overlaps()), and books whose author or series has
// reached its share. Also skips books for which
// `is_allowed`, if given, returns false. It is called only for books that are about to be selected.
std::vector<size_t> choose_diverse(const std::vector<Scored>& candidates, size_t limit,
                                   const DiversityConfig& config,
                                   const std::function<bool(const Book&)>& is_allowed = {});

}  // namespace bookstore::suggestions
