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

// What is asked: the next books of a buyer who has `owned`, the latest last, in `week`.
struct Query {
  std::vector<Item> owned;
  double week = 0;
  std::set<Item> wanted;  // what was then bought; for the metrics alone
};

// A list of titles that are out and not owned, best first.
class Recommender {
 public:
  virtual ~Recommender() = default;
  virtual std::vector<Item> recommend(const Query& query, size_t limit) const = 0;
};

// What everything is learned from: the orders before `end_week`.
class Training {
 public:
  Training(const PurchaseHistory& history, double end_week);

  const PurchaseHistory& history() const { return history_; }
  double end_week() const { return end_week_; }
  // Different buyers of a title, of a pair.
  int64_t buyers(Item item) const { return buyers_[item]; }
  // How a title sells at the end (suggestions/ranking/demand.h).
  double demand(Item item) const;
  const std::vector<std::pair<Item, int64_t>>& bought_with(Item item) const { return pairs_[item]; }

 private:
  const PurchaseHistory& history_;
  const double end_week_;
  std::vector<int64_t> buyers_;
  std::vector<double> demands_;  // as they are kept; of those with buyers
  std::vector<std::vector<std::pair<Item, int64_t>>> pairs_;
};

// Cosines of all pairs of titles, and each one's nearest.
class Nearness {
 public:
  // Vectors of length 1.
  explicit Nearness(const std::vector<std::vector<float>>& vectors);
  float cosine(Item a, Item b) const { return cosines_[a * size_ + b]; }
  const std::vector<Item>& nearest(Item item) const { return nearest_[item]; }

 private:
  const size_t size_;
  std::vector<float> cosines_;
  std::vector<std::vector<Item>> nearest_;  // kNearestKept each, the nearest first
};

// By sales of the last `weeks` before the training's end.
std::unique_ptr<Recommender> popularity(const Training& training, double weeks);
// Item-to-item alone: the sum of the neighbours' scores over all that is owned.
std::unique_ptr<Recommender> item_to_item(const Training& training,
                                          const suggestions::CoPurchaseRule& rule);
// The mean cosine to the last 20 books owned, with `nearest_weight` of it on the nearest one.
std::unique_ptr<Recommender> by_vectors(const Training& training, const Nearness& nearness,
                                        double nearest_weight);
// The shop's own: candidates as suggestions::Recommender gathers them, ranked by its rank().
std::unique_ptr<Recommender> ours(const Training& training, const Nearness& nearness,
                                  const suggestions::CoPurchaseRule& co_purchase,
                                  const suggestions::RankingRule& ranking);

}  // namespace bookstore::recommend
