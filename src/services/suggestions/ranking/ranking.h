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

// A book that speaks for what is wanted: of the cart (or the book whose page it is), or one that
// the customer bought before.
struct Anchor {
  Book book;
  bool owned = false;
};

// That `buyers` different people bought a candidate and the anchor, and how much that says
// (co_purchase.h).
struct BoughtWith {
  std::string anchor_id;
  int64_t buyers = 0;
  double score = 0;
};

// A book that may be suggested, how near it is to anchors, and who bought it with them.
struct Candidate {
  Book book;
  int64_t free = 0;  // copies that can be sold
  // Anchor's book id and cosine, for the anchors that have a vector.
  std::vector<std::pair<std::string, double>> similarities;
  std::vector<BoughtWith> bought_with = {};
  // Different people who bought it, and how many of this moment they are worth (demand.h), where
  // there are enough to speak of them. Known of books by the anchors' authors and of what sells
  // best.
  int64_t buyers = 0;
  double demand = 0;
};

struct Suggestion {
  Book book;
  double score = 0;  // 0..1, larger is better
  Reason reason;     // true of this book
};

// How much each source counts. Chosen on the validation slice of `bench recommend`, see
// docs/measurements/recommendations.md.
struct RankingRule {
  double co_purchase_weight = 1.0;
  double vector_weight = 0.4;
  double author_weight = 1.0;
  // Of the volume that comes right after an anchor, beside all other books of its author together.
  double next_volume = 1.0;
  // Of what sells now; only where nothing but a customer's history is asked about.
  double demand_weight = 0.8;
  // A cosine c counts as exp(sharpness * (c - 1)): near ones much more than middling ones.
  double sharpness = 6;
  double owned_weight = 0.5;  // of a book bought before, beside one of the cart
  DiversityRule diversity = {};
};

// The best books for the anchors, best first, ids break ties. Never an anchor nor another edition
// of one (edition.h), never one of `excluded`, never one without a free copy, never one twice.
//
// The score is the weighted mean of up to four parts, each 1 for the candidate that is best in it:
// what the anchors' co-purchases say, what their vectors say and what their authors say, each
// summed over the anchors, and how a book sells. An author speaks for the next volume, and for each
// book as it sells among those of that author. Of the best of them choose_diverse() takes `limit`.
// The reason is of the largest part, and names the anchor that gave most of it.
std::vector<Suggestion> rank(const std::vector<Anchor>& anchors,
                             const std::set<std::string>& excluded,
                             const std::vector<Candidate>& candidates, size_t limit,
                             const RankingRule& rule = {});

}  // namespace bookstore::suggestions
