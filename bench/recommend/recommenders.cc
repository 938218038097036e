#include "bench/recommend/recommenders.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <unordered_map>

#include "suggestions/ranking/demand.h"

namespace bookstore::recommend {
namespace {

constexpr size_t kNearestKept = 300;
constexpr size_t kAnchors = 50;              // As in suggestions::Recommender.
constexpr size_t kNearAnchors = 20;          // As in suggestions::Store.
constexpr size_t kNearPerSuggestion = 3;     // As in suggestions::Store.
constexpr size_t kBoughtWithPerAnchor = 40;  // As in suggestions::PurchaseStore.
constexpr size_t kByAuthorMax = 50;          // As in suggestions::PurchaseStore.
constexpr size_t kSellingMax = 40;           // As in suggestions::PurchaseStore.

bool is_eligible(const PurchaseHistory& history, const Query& query, Item item) {
  return history.titles[item].released_week <= query.week &&
         std::find(query.owned.begin(), query.owned.end(), item) == query.owned.end();
}

// Returns the `limit` eligible titles with the highest scores. Ties go to the lower index.
std::vector<Item> best(const PurchaseHistory& history, const Query& query,
                       const std::vector<double>& scores, size_t limit) {
  std::vector<Item> items;
  for (Item item = 0; item < scores.size(); ++item) {
    if (is_eligible(history, query, item)) items.push_back(item);
  }
  const size_t kept = std::min(limit, items.size());
  std::partial_sort(
      items.begin(), items.begin() + static_cast<ptrdiff_t>(kept), items.end(),
      [&](Item a, Item b) { return scores[a] != scores[b] ? scores[a] > scores[b] : a < b; });
  items.resize(kept);
  return items;
}

std::vector<Item> latest(const Query& query, size_t limit) {
  std::vector<Item> anchors(query.owned.rbegin(), query.owned.rend());
  anchors.resize(std::min(anchors.size(), limit));
  return anchors;
}

struct Neighbour {
  Item item = 0;
  int64_t buyers = 0;
  double score = 0;
};
using Neighbours = std::vector<std::vector<Neighbour>>;

Neighbours neighbours_of(const Training& training, const suggestions::CoPurchaseConfig& config) {
  Neighbours all(training.history().titles.size());
  for (Item item = 0; item < all.size(); ++item) {
    for (const auto& [other, pair] : training.bought_with(item)) {
      if (pair < config.buyers_min) continue;
      all[item].push_back({other, pair,
                           suggestions::co_purchase_score(pair, training.buyers(item),
                                                          training.buyers(other), config)});
    }
    std::sort(all[item].begin(), all[item].end(), [](const Neighbour& a, const Neighbour& b) {
      return a.score != b.score ? a.score > b.score : a.item < b.item;
    });
    if (all[item].size() > config.neighbours_max) all[item].resize(config.neighbours_max);
  }
  return all;
}

class Popularity final : public Recommender {
 public:
  Popularity(const Training& training, double weeks)
      : history_(training.history()), sales_(history_.titles.size()) {
    for (const SimulatedOrder& order : history_.orders) {
      if (order.week >= training.end_week() || order.week < training.end_week() - weeks) continue;
      for (const Item item : order.titles) ++sales_[item];
    }
  }
  std::vector<Item> recommend(const Query& query, size_t limit) const override {
    return best(history_, query, sales_, limit);
  }

 private:
  const PurchaseHistory& history_;
  std::vector<double> sales_;
};

class ItemToItem final : public Recommender {
 public:
  ItemToItem(const Training& training, const suggestions::CoPurchaseConfig& config)
      : history_(training.history()), neighbours_(neighbours_of(training, config)) {}
  std::vector<Item> recommend(const Query& query, size_t limit) const override {
    std::vector<double> scores(history_.titles.size());
    for (const Item owned : query.owned) {
      for (const Neighbour& neighbour : neighbours_[owned]) {
        scores[neighbour.item] += neighbour.score;
      }
    }
    return best(history_, query, scores, limit);
  }

 private:
  const PurchaseHistory& history_;
  const Neighbours neighbours_;
};

class ByVectors final : public Recommender {
 public:
  ByVectors(const Training& training, const SimilarityMatrix& similarity, double nearest_weight)
      : history_(training.history()), similarity_(similarity), nearest_weight_(nearest_weight) {}
  std::vector<Item> recommend(const Query& query, size_t limit) const override {
    const std::vector<Item> anchors = latest(query, kNearAnchors);
    std::vector<double> scores(history_.titles.size());
    for (Item item = 0; item < scores.size(); ++item) {
      double sum = 0, nearest = -1;
      for (const Item anchor : anchors) {
        const double cosine = similarity_.cosine(item, anchor);
        sum += cosine;
        nearest = std::max(nearest, cosine);
      }
      // Adding 1 keeps the score from being negative.
      scores[item] = 1 + nearest_weight_ * nearest +
                     (1 - nearest_weight_) * sum / static_cast<double>(anchors.size());
    }
    return best(history_, query, scores, limit);
  }

 private:
  const PurchaseHistory& history_;
  const SimilarityMatrix& similarity_;
  const double nearest_weight_;
};

class ProductionRecommender final : public Recommender {
 public:
  ProductionRecommender(const Training& training, const SimilarityMatrix& similarity,
                        const suggestions::CoPurchaseConfig& co_purchase,
                        const suggestions::RankingConfig& ranking)
      : history_(training.history()),
        similarity_(similarity),
        neighbours_(neighbours_of(training, co_purchase)),
        ranking_(ranking) {
    for (Item item = 0; item < history_.titles.size(); ++item) {
      const suggestions::Book& book = history_.titles[item].book;
      item_by_id_[book.id] = item;
      for (const std::string& author : book.authors) by_author_[author].push_back(item);
      const bool enough = training.buyers(item) >= co_purchase.buyers_min;
      buyers_.push_back(enough ? training.buyers(item) : 0);
      demands_.push_back(enough ? training.demand(item) : 0);
      if (enough) selling_.push_back(item);
    }
    const auto sells_better = [&](Item a, Item b) { return demands_[a] > demands_[b]; };
    for (auto& [author, items] : by_author_) {
      std::stable_sort(items.begin(), items.end(), sells_better);
    }
    std::stable_sort(selling_.begin(), selling_.end(), sells_better);
  }
  std::vector<Item> recommend(const Query& query, size_t limit) const override {
    const std::vector<Item> latest_owned = latest(query, kAnchors);
    const std::vector<Item> near_anchors = latest(query, kNearAnchors);
    std::map<Item, suggestions::Candidate> found;
    for (const Item anchor : near_anchors) {
      add_near(query, anchor, near_anchors, kNearPerSuggestion * limit, found);
    }
    for (const Item anchor : latest_owned) {
      add_bought_with(query, anchor, found);
      for (const std::string& author : history_.titles[anchor].book.authors) {
        add_selling(query, by_author_.at(author), kByAuthorMax, found);
      }
    }
    add_selling(query, selling_, kSellingMax, found);
    std::vector<suggestions::Candidate> candidates;
    for (auto& [item, candidate] : found) candidates.push_back(std::move(candidate));
    std::vector<suggestions::Anchor> anchors;
    for (const Item anchor : latest_owned) {
      anchors.push_back({history_.titles[anchor].book, /*owned=*/true});
    }
    std::vector<Item> items;
    for (const auto& suggestion : suggestions::rank(anchors, {}, candidates, limit, ranking_)) {
      items.push_back(item_by_id_.at(suggestion.book.id));
    }
    return items;
  }

 private:
  suggestions::Candidate& at(std::map<Item, suggestions::Candidate>& found, Item item) const {
    const auto [entry, inserted] = found.try_emplace(item);
    if (inserted) {
      entry->second.book = history_.titles[item].book;
      entry->second.available = 1;
    }
    return entry->second;
  }
  void add_near(const Query& query, Item anchor, const std::vector<Item>& anchors, size_t limit,
                std::map<Item, suggestions::Candidate>& found) const {
    size_t taken = 0;
    for (const Item item : similarity_.nearest(anchor)) {
      if (taken == limit) return;
      if (!is_eligible(history_, query, item)) continue;
      ++taken;
      suggestions::Candidate& candidate = at(found, item);
      if (!candidate.similarities.empty()) continue;
      for (const Item other : anchors) {
        candidate.similarities.emplace_back(history_.titles[other].book.id,
                                            similarity_.cosine(item, other));
      }
    }
  }
  void add_bought_with(const Query& query, Item anchor,
                       std::map<Item, suggestions::Candidate>& found) const {
    const auto& neighbours = neighbours_[anchor];
    for (size_t i = 0; i < neighbours.size() && i < kBoughtWithPerAnchor; ++i) {
      if (!is_eligible(history_, query, neighbours[i].item)) continue;
      at(found, neighbours[i].item)
          .bought_with.push_back(
              {history_.titles[anchor].book.id, neighbours[i].buyers, neighbours[i].score});
    }
  }
  // Adds the first `limit` eligible titles of `items` as candidates, with their sales figures.
  void add_selling(const Query& query, const std::vector<Item>& items, size_t limit,
                   std::map<Item, suggestions::Candidate>& found) const {
    size_t taken = 0;
    for (const Item item : items) {
      if (taken == limit) return;
      if (!is_eligible(history_, query, item)) continue;
      ++taken;
      suggestions::Candidate& candidate = at(found, item);
      candidate.buyers = buyers_[item];
      candidate.demand = demands_[item];
    }
  }

  const PurchaseHistory& history_;
  const SimilarityMatrix& similarity_;
  const Neighbours neighbours_;
  const suggestions::RankingConfig ranking_;
  std::unordered_map<std::string, Item> item_by_id_;
  // Titles are sorted by descending demand. Buyers and demand are 0 for titles with too few buyers.
  std::unordered_map<std::string, std::vector<Item>> by_author_;
  std::vector<Item> selling_;
  std::vector<int64_t> buyers_;
  std::vector<double> demands_;
};

}  // namespace

Training::Training(const PurchaseHistory& history, double end_week)
    : history_(history),
      end_week_(end_week),
      buyers_(history.titles.size()),
      demands_(history.titles.size()),
      pairs_(history.titles.size()) {
  std::unordered_map<uint32_t, std::vector<Item>> owned_by_buyer;
  for (const SimulatedOrder& order : history.orders) {
    if (order.week >= end_week) continue;
    auto& owned = owned_by_buyer[order.buyer];
    // The history has no repeats.
    owned.insert(owned.end(), order.titles.begin(), order.titles.end());
    const double demand = suggestions::demand_of(order.week);
    for (const Item item : order.titles) {
      const bool first = buyers_[item]++ == 0;
      demands_[item] = first ? demand : suggestions::combine_demands(demands_[item], demand);
    }
  }
  std::vector<std::unordered_map<Item, int64_t>> counted(history.titles.size());
  for (const auto& [buyer, owned] : owned_by_buyer) {
    for (const Item item : owned) {
      for (const Item other : owned) {
        if (other != item) ++counted[item][other];
      }
    }
  }
  for (Item item = 0; item < counted.size(); ++item) {
    pairs_[item].assign(counted[item].begin(), counted[item].end());
  }
}

double Training::demand(Item item) const {
  return buyers_[item] == 0 ? 0 : suggestions::decayed_buyers(demands_[item], end_week_);
}

SimilarityMatrix::SimilarityMatrix(const std::vector<std::vector<float>>& vectors)
    : size_(vectors.size()), cosines_(size_ * size_), nearest_(size_) {
  for (size_t a = 0; a < size_; ++a) {
    for (size_t b = a; b < size_; ++b) {
      const float cosine =
          std::inner_product(vectors[a].begin(), vectors[a].end(), vectors[b].begin(), 0.0f);
      cosines_[a * size_ + b] = cosines_[b * size_ + a] = cosine;
    }
  }
  for (Item item = 0; item < size_; ++item) {
    std::vector<Item>& others = nearest_[item];
    for (Item other = 0; other < size_; ++other) {
      if (other != item) others.push_back(other);
    }
    const size_t kept = std::min(kNearestKept, others.size());
    std::partial_sort(others.begin(), others.begin() + static_cast<ptrdiff_t>(kept), others.end(),
                      [&](Item a, Item b) {
                        const float left = cosine(item, a), right = cosine(item, b);
                        return left != right ? left > right : a < b;
                      });
    others.resize(kept);
  }
}

std::unique_ptr<Recommender> popularity(const Training& training, double weeks) {
  return std::make_unique<Popularity>(training, weeks);
}

std::unique_ptr<Recommender> item_to_item(const Training& training,
                                          const suggestions::CoPurchaseConfig& config) {
  return std::make_unique<ItemToItem>(training, config);
}

std::unique_ptr<Recommender> by_vectors(const Training& training,
                                        const SimilarityMatrix& similarity, double nearest_weight) {
  return std::make_unique<ByVectors>(training, similarity, nearest_weight);
}

std::unique_ptr<Recommender> production_recommender(
    const Training& training, const SimilarityMatrix& similarity,
    const suggestions::CoPurchaseConfig& co_purchase, const suggestions::RankingConfig& ranking) {
  return std::make_unique<ProductionRecommender>(training, similarity, co_purchase, ranking);
}

}  // namespace bookstore::recommend
