#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "bench/recommend/list_metrics.h"
#include "suggestions/book.h"

namespace bookstore::recommend {

// Parameters of the synthetic purchase history on which `bench recommend` evaluates recommenders.
// The simulation does not depend on any recommender. A buyer picks each book by one of five
// mechanisms, with these default probabilities:
// - taste, 0.30: one of the buyer's 1 to 4 themes (192 in all, 8 per subject). Usually a title of
//   that theme, otherwise of its subject, weighted by popularity.
// - loyalty, 0.20: the next volume of a series bought earlier, otherwise a title by the author of
//   an earlier purchase, weighted by popularity.
// - circle, 0.20: the reading list of the buyer's circle (a club or a course). The lists are
//   random, so they cannot be inferred from text, author or subject.
// - bestseller, 0.20: any title, weighted by popularity.
// - random, 0.10: any title, uniformly.
//
// Popularity is log-normal. It is seven times as high at release, and the boost decays with a time
// constant of twelve weeks. A title's text reveals its author, subjects, the author's motifs and
// the hero of its series, but not circles, popularity or age. A third of the titles are released
// during the two years, so the test set contains cold-start items. Buyers never buy an unreleased
// title or the same title twice. The number of orders per buyer is long-tailed, and an order has 1
// to 3 books.
struct HistoryConfig {
  size_t titles = 2'000;
  size_t buyers = 20'000;
  double weeks = 104;
  double taste = 0.30, loyalty = 0.20, circle = 0.20, bestseller = 0.20;  // The rest is random.
  double orders_mean = 3.5;
  size_t circles = 60;
  size_t circle_titles = 25;
  uint64_t seed = 1;
};

struct Title {
  suggestions::Book book;
  uint32_t series = 0;  // 0 if not part of a series.
  uint32_t volume = 0;
  double released_week = 0;  // 0 if released before the simulation starts.
};

struct SimulatedOrder {
  uint32_t buyer = 0;
  double week = 0;
  std::vector<Item> titles;
};

struct PurchaseHistory {
  std::vector<Title> titles;           // Indexed by Item.
  std::vector<SimulatedOrder> orders;  // In chronological order.
};

// Generates the history. Deterministic for a given `config`.
PurchaseHistory simulate(const HistoryConfig& config);

}  // namespace bookstore::recommend
