#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "suggestions/book.h"
#include "suggestions/ranking/features.h"
#include "suggestions/ranking/reason.h"
#include "suggestions/ranking/weights.h"

namespace bookstore::suggestions {

// The cosine that the descriptions of unrelated books reach with the default model. Functions take
// it as `unrelated_cosine` (0 to 1), because it depends on the model.
inline constexpr double kDefaultUnrelatedCosine = 0.3;

struct Suggestion {
  Book book;
  double score = 0;  // 0..1; higher is better.
  Reason reason;
};

// Ranks the candidates and returns up to `limit`, best first, with ties broken by book id. Omits
// the books that compute_features() omits, other editions of the anchors (overlap.h), mature books
// that no anchor justifies (audience.h), and books for which there is no true reason. The text is a
// reason only for a related book (similar.h), and only a co-purchase is one for a book in another
// language than all anchors. Pure.
//
// The score is the weighted sum of the features, scaled so that the best candidate has 1.
// choose_diverse() then selects among the top candidates. The reason names the signal (co-purchase,
// author, text or sales) that adds most to the score, and its most closely related anchor. Sales
// count only by how far they exceed those of the average candidate, and never for a cart.
std::vector<Suggestion> rank(const std::vector<Anchor>& anchors,
                             const std::set<std::string>& excluded,
                             const std::vector<Candidate>& candidates, size_t limit,
                             const Weights& weights,
                             double unrelated_cosine = kDefaultUnrelatedCosine);

}  // namespace bookstore::suggestions
