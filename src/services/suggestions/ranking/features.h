#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "suggestions/book.h"
#include "suggestions/ranking/demand.h"
#include "suggestions/ranking/weights.h"

namespace bookstore::suggestions {

// The input of the ranking. Recommender retrieves it from PostgreSQL, and Replay
// (training/replay.h) from a purchase history. Both apply the limits below.

// Limits of a customer's recommendations.
inline constexpr size_t kPurchaseAnchorsMax = 50;  // Most recent purchases used as anchors.
inline constexpr size_t kTextAnchorsMax = 10;      // The most recent of those, for vector search.
inline constexpr size_t kNearestPerAnchor = 25;    // Candidates per anchor from vector search.
inline constexpr size_t kTrendingMax = 60;         // Candidates with the highest recent sales.
// Limits of all queries.
inline constexpr size_t kBoughtWithMax = 40;  // Co-purchase candidates per anchor.
inline constexpr size_t kByAuthorMax = 50;    // Candidates per author.
inline constexpr size_t kAuthorsMax = 100;    // Authors across all anchors.

// A book that recommendations are based on: a book in the cart, the book whose page is shown, or a
// past purchase (`owned`).
struct Anchor {
  Book book;
  bool owned = false;
  size_t later_purchases = 0;  // Books that the customer has bought since. Only if `owned`.
};

// Co-purchase statistics of a candidate and one anchor: distinct buyers of both, and
// co_purchase_score().
struct BoughtWith {
  std::string anchor_id;
  int64_t buyers = 0;
  double score = 0;
};

// A book that may be recommended, with the data from which its features are computed.
struct Candidate {
  Book book;
  int64_t available = 0;  // Copies available for sale.
  // Book id and cosine similarity of each anchor that has an embedding.
  std::vector<std::pair<std::string, double>> similarities;
  std::vector<BoughtWith> bought_with = {};
  // Zero below CoPurchaseConfig::buyers_min buyers. For a cart, set only for books by the anchors'
  // authors.
  Sales sales = {};
};

using Features = std::array<double, kFeatures>;

// The anchor that is most closely related to a candidate in one respect.
struct Relation {
  const Anchor* anchor = nullptr;  // Null if there is no such relation.
  double strength = 0;
};

// A candidate's features, and the facts that its reason can name.
struct Evidence {
  const Candidate* candidate = nullptr;
  Features features = {};
  Relation purchases = {}, author = {}, text = {};
  int64_t buyers_of_both = 0;  // Of the candidate and `purchases.anchor`.
};

// Computes the features of the candidates. The result points into `anchors` and `candidates`. Omits
// anchors, books in `excluded`, sold-out books, duplicates and books without a possible reason.
// Sales are a sufficient reason only if all anchors are past purchases. Pure.
//
// All features are finite and at least 0. In the `recent` features and kSimilarText, a cart book
// has the weight 1, and the weight of a past purchase halves with every five later ones.
// - Co-purchase and text similarity are log(1 + 10 x), where x is the sum over the anchors of
//   co_purchase_score() or of exp(6 (cosine - 1)). Weak evidence therefore stays weak.
// - kStrongCoPurchase, the sum of the squared scores, and kSalesShare are relative to the best
//   candidate.
// - The author and volume features are the sum of the matching anchors' weights, at most 1.
// - Sales are log(1 + 2 buyers). Their products with kSameAuthor and kNextVolume let these count
//   more for a little-known book than for a bestseller.
std::vector<Evidence> compute_features(const std::vector<Anchor>& anchors,
                                       const std::set<std::string>& excluded,
                                       const std::vector<Candidate>& candidates);

}  // namespace bookstore::suggestions
