#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "suggestions/ranking/co_purchase.h"
#include "suggestions/ranking/features.h"
#include "suggestions/training/history.h"

namespace bookstore::suggestions {

// Exact nearest-neighbour search over the embeddings of a History, which must outlive it. Caches
// the neighbours of each book. Not thread-safe.
class NearestBooks {
 public:
  explicit NearestBooks(const History& history)
      : vectors_(history.vectors), sorted_(history.vectors.size()) {}

  bool has_embedding(Item item) const { return !vectors_[item].empty(); }
  // Returns the cosine similarity. Both books must have an embedding.
  double similarity(Item a, Item b) const;
  // Returns up to `limit` of the books in `allowed`, nearest first. `item` must have an embedding.
  std::vector<Item> nearest(Item item, size_t limit, const std::vector<bool>& allowed);

 private:
  std::vector<Item> scan(Item item, size_t count) const;

  const std::vector<std::vector<float>>& vectors_;
  std::vector<std::vector<Item>> sorted_;  // The nearest books found so far, allowed or not.
};

// The shop at one point of a History: the statistics of all earlier orders, and a slice of later
// orders to predict. retrieve() returns what Recommender would have read from PostgreSQL, which
// replay_test.cc verifies. Stock and exclusions are not replayed: every book is available, except
// those that are first sold after the slice. Not thread-safe.
class Replay {
 public:
  // The slice consists of the orders `begin` to `end` - 1, and `week` is the current time.
  // `history` and `nearest` must outlive the replay.
  Replay(const History& history, NearestBooks& nearest, size_t begin, size_t end, double week);

  // A customer who has a known earlier purchase and buys in the slice.
  struct Query {
    uint32_t customer = 0;
    std::set<Item> relevant;  // The books that they buy in the slice.
  };
  // Returns all queries, or an evenly spaced sample of `limit`.
  std::vector<Query> queries(size_t limit) const;

  struct Retrieved {
    std::vector<Anchor> anchors;
    std::vector<Candidate> candidates;
    std::vector<Item> items;  // Parallel to `candidates`.
  };
  // Returns the input of rank(). Like the baselines, it omits all of the customer's earlier
  // purchases, including those that the shop does not know.
  Retrieved retrieve(uint32_t customer);

  // Baseline: the books with the most buyers, decayed over `horizon` or not at all.
  std::vector<Item> bestsellers(uint32_t customer, std::optional<Horizon> horizon,
                                size_t limit) const;
  // Baseline: the books with the highest sum of co-purchase scores over the customer's books.
  std::vector<Item> item_to_item(uint32_t customer, size_t limit);

 private:
  struct Pairing {
    Item item = 0;
    int64_t buyers = 0;
    double score = 0;
  };
  class CandidateList;

  void count_orders(double week);
  void index_by_sales();
  std::vector<bool> allowed_for(uint32_t customer) const;
  const std::vector<Pairing>& bought_with(Item item);
  void add_by_authors(std::span<const Item> anchors, const std::vector<bool>& allowed,
                      CandidateList& list) const;
  void add_nearest(std::span<const Item> anchors, const std::vector<bool>& allowed,
                   CandidateList& list);

  const History& history_;
  NearestBooks& nearest_;
  const size_t begin_, end_;
  const CoPurchaseConfig config_ = {};

  struct Customer {
    std::vector<Item> owned;      // Known purchases, the most recent last.
    std::vector<Item> paired;     // Those that count for pairs.
    std::vector<Item> elsewhere;  // Purchases that the shop does not know.
  };
  std::vector<Customer> customers_;
  // These four are indexed by Item.
  std::vector<Sales> sales_;
  std::vector<bool> on_sale_;
  std::vector<std::vector<uint32_t>> paired_buyers_;
  std::vector<std::optional<std::vector<Pairing>>> bought_with_;  // Computed on first use.
  // Books by descending sales over each horizon, and last by all-time sales.
  std::vector<std::vector<Item>> by_sales_;
  std::vector<Item> trending_;  // Only books with enough buyers.
  std::map<std::string_view, std::vector<Item>> by_author_;
};

}  // namespace bookstore::suggestions
