#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "bench/recommend/purchase_history.h"
#include "suggestions/ranking/co_purchase.h"
#include "suggestions/ranking/ranking.h"

namespace bookstore::recommend {

// A request for recommendations in `week`, for a buyer who owns `owned` (oldest first).
struct Query {
  std::vector<Item> owned;
  double week = 0;
  std::set<Item> relevant;  // Ground truth. Only the metrics may read it.
};

// A method compared by `bench recommend`. recommend() returns up to `limit` released titles that
// the buyer does not own, best first.
class Recommender {
 public:
  virtual ~Recommender() = default;
  virtual std::vector<Item> recommend(const Query& query, size_t limit) const = 0;
};

// The training data: statistics of the orders before `end_week`. `history` must outlive it.
class Training {
 public:
  Training(const PurchaseHistory& history, double end_week);

  const PurchaseHistory& history() const { return history_; }
  double end_week() const { return end_week_; }
  // Returns the number of distinct buyers of `item`.
  int64_t buyers(Item item) const { return buyers_[item]; }
  // Returns the time-decayed demand for `item` at `end_week` (suggestions/ranking/demand.h).
  double demand(Item item) const;
  // Returns the titles co-purchased with `item`, each with the number of buyers of both.
  const std::vector<std::pair<Item, int64_t>>& bought_with(Item item) const { return pairs_[item]; }

 private:
  const PurchaseHistory& history_;
  const double end_week_;
  std::vector<int64_t> buyers_;
  std::vector<double> demands_;  // In stored form. Valid only for titles with buyers.
  std::vector<std::vector<std::pair<Item, int64_t>>> pairs_;
};

// The cosine similarity of every pair of titles, and each title's nearest neighbours.
class SimilarityMatrix {
 public:
  // `vectors` are unit vectors, indexed by Item.
  explicit SimilarityMatrix(const std::vector<std::vector<float>>& vectors);
  float cosine(Item a, Item b) const { return cosines_[a * size_ + b]; }
  const std::vector<Item>& nearest(Item item) const { return nearest_[item]; }

 private:
  const size_t size_;
  std::vector<float> cosines_;
  std::vector<std::vector<Item>> nearest_;  // Up to kNearestKept each, nearest first.
};

// The factories below keep references to the history and to `similarity`.
//
// Baseline that ranks by sales in the last `weeks` of the training period.
std::unique_ptr<Recommender> popularity(const Training& training, double weeks);
// Baseline that ranks by the sum of co-purchase scores over all owned titles.
std::unique_ptr<Recommender> item_to_item(const Training& training,
                                          const suggestions::CoPurchaseConfig& config);
// Baseline that ranks by cosine to the last 20 owned titles: `nearest_weight` times the maximum
// plus the remaining weight times the mean.
std::unique_ptr<Recommender> by_vectors(const Training& training,
                                        const SimilarityMatrix& similarity, double nearest_weight);
// The production method: gathers candidates like suggestions::Recommender and ranks them with
// suggestions::rank().
std::unique_ptr<Recommender> production_recommender(
    const Training& training, const SimilarityMatrix& similarity,
    const suggestions::CoPurchaseConfig& co_purchase, const suggestions::RankingConfig& ranking);

}  // namespace bookstore::recommend
