#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "suggestions/book.h"
#include "suggestions/ranking/diversity.h"
#include "suggestions/ranking/reason.h"

namespace bookstore::suggestions {

// A book that recommendations are based on: a book in the cart, the book whose page is shown, or a
// past purchase (`owned`).
struct Anchor {
  Book book;
  bool owned = false;
};

// Co-purchase statistics of a candidate and one anchor: distinct buyers of both, and
// co_purchase_score().
struct BoughtWith {
  std::string anchor_id;
  int64_t buyers = 0;
  double score = 0;
};

// A book that may be recommended, with the features that rank() scores.
struct Candidate {
  Book book;
  int64_t available = 0;  // Copies available for sale.
  // Book id and cosine similarity of each anchor that has an embedding.
  std::vector<std::pair<std::string, double>> similarities;
  std::vector<BoughtWith> bought_with = {};
  // Distinct buyers and their time-decayed number (decayed_buyers() in demand.h). Set only for
  // trending books and books by the anchors' authors, and only from CoPurchaseConfig::buyers_min
  // buyers.
  int64_t buyers = 0;
  double demand = 0;
};

struct Suggestion {
  Book book;
  double score = 0;  // 0..1; higher is better.
  Reason reason;
};

// Weights of the ranking signals. Tuned on the validation split of `./bookstore bench recommend`.
struct RankingConfig {
  double co_purchase_weight = 1.0;
  double vector_weight = 0.4;
  double author_weight = 1.0;
  // Added to the author signal of the volume that follows an anchor. For scale, the sales shares of
  // all of an author's candidates add up to 1.
  double next_volume_bonus = 1.0;
  // Weight of recent sales. Applies only if all anchors are past purchases.
  double demand_weight = 0.8;
  // Cosine similarity c contributes exp(sharpness * (c - 1)), which strongly favours close matches.
  double sharpness = 6;
  double owned_weight = 0.5;  // Weight of a past purchase relative to a book in the cart.
  DiversityConfig diversity = {};
};

// Ranks the candidates and returns up to `limit`, best first, with ties broken by book id. Omits
// anchors and their other editions (edition.h), books in `excluded`, sold-out books and duplicates.
// Pure.
//
// The score is the weighted mean of up to four signals, each scaled so that its best candidate has
// 1: co-purchase, embedding similarity and shared author (each summed over the anchors), and
// demand. The author signal is the book's share of its author's sales, plus a bonus for the next
// volume. choose_diverse() then selects among the top candidates. The reason comes from the largest
// weighted signal and names the anchor that contributed most to it.
std::vector<Suggestion> rank(const std::vector<Anchor>& anchors,
                             const std::set<std::string>& excluded,
                             const std::vector<Candidate>& candidates, size_t limit,
                             const RankingConfig& config = {});

}  // namespace bookstore::suggestions
