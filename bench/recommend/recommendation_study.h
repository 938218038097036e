#pragma once

#include <functional>
#include <string>
#include <vector>

#include "bench/recommend/recommenders.h"

namespace bookstore::recommend {

// Parameters of the offline evaluation behind `bench recommend`. The history is split at the same
// points in time for all buyers, and recommenders are trained only on orders before the evaluated
// set. Parameters are tuned on the validation set; the test set is evaluated once.
struct StudyConfig {
  HistoryConfig history;
  double validation_from = 78, test_from = 91;  // First week of each set.
  size_t queries_max = 6'000;                   // Per set, sampled evenly.
  size_t list_size = 20;
  size_t resamples = 1'000;
};

struct MethodResult {
  std::string name;
  std::string parameters;  // As tuned on the validation set.
  Interval recall, ndcg;
  double coverage = 0;             // Fraction of released titles that appear in any list.
  double intra_list_distance = 0;  // Mean of 1 - cosine over the pairs of a list.
  std::vector<double> ndcgs;       // Per query, in the same order for all methods.
};

struct StudyResult {
  size_t titles = 0, buyers = 0, orders = 0, purchases = 0;
  size_t queries = 0;
  double cold_share = 0;  // Fraction of test purchases whose title had no earlier buyer.
  // In this order: popularity, item-to-item with the production minimum of buyers per pair,
  // item-to-item with any pair, vectors, ours.
  std::vector<MethodResult> methods;
  Interval gain, gain_over_any_pair;  // nDCG gain of ours over the two item-to-item.
};

// Returns one query for each order in [from_week, to_week) whose buyer has ordered before. If there
// are more than `queries_max`, returns an evenly spaced sample.
std::vector<Query> queries_of(const PurchaseHistory& history, double from_week, double to_week,
                              size_t queries_max);

using Encode = std::function<std::vector<std::vector<float>>(const std::vector<std::string>&)>;
using LogProgress = std::function<void(const std::string& what)>;

// Tunes the baselines and evaluates all methods. `encode` must return one unit vector per text.
// Takes a few minutes on one core, mostly in `encode`.
StudyResult study(const StudyConfig& config, const Encode& encode, const LogProgress& log_progress);
// Grid-searches the ranking weights of our recommender on the validation set. Returns pairs of nDCG
// and a description of the weights, best first. The defaults of suggestions::RankingConfig and
// CoPurchaseConfig were chosen from these results.
std::vector<std::pair<double, std::string>> search_weights(const StudyConfig& config,
                                                           const Encode& encode,
                                                           const LogProgress& log_progress);

}  // namespace bookstore::recommend
