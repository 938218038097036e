#include "bench/recommend/recommendation_study.h"

#include <algorithm>
#include <cstdio>
#include <map>

#include "base/check.h"
#include "suggestions/vectors/book_text.h"

namespace bookstore::recommend {
namespace {

using suggestions::CoPurchaseConfig;
using suggestions::RankingConfig;

template <class... Values>
std::string text(const char* format, Values... values) {
  char buffer[200];
  std::snprintf(buffer, sizeof buffer, format, values...);
  return buffer;
}

double mean_ndcg(const Recommender& recommender, const std::vector<Query>& queries,
                 size_t list_size) {
  double sum = 0;
  for (const Query& query : queries) {
    sum += ndcg_at(recommender.recommend(query, list_size), query.relevant, list_size);
  }
  return sum / static_cast<double>(queries.size());
}

double intra_list_distance(const std::vector<Item>& items, const SimilarityMatrix& similarity) {
  double sum = 0;
  size_t pairs = 0;
  for (size_t a = 0; a < items.size(); ++a) {
    for (size_t b = a + 1; b < items.size(); ++b, ++pairs) {
      sum += 1 - similarity.cosine(items[a], items[b]);
    }
  }
  return pairs == 0 ? 0 : sum / static_cast<double>(pairs);
}

MethodResult measure(std::string name, std::string parameters, const Recommender& recommender,
                     const std::vector<Query>& queries, const PurchaseHistory& history,
                     const SimilarityMatrix& similarity, const StudyConfig& config) {
  MethodResult result{std::move(name), std::move(parameters), {}, {}, 0, 0, {}};
  std::vector<double> recalls;
  std::set<Item> shown;
  double distance = 0, last_week = 0;
  for (const Query& query : queries) {
    const std::vector<Item> items = recommender.recommend(query, config.list_size);
    recalls.push_back(recall_at(items, query.relevant, config.list_size));
    result.ndcgs.push_back(ndcg_at(items, query.relevant, config.list_size));
    shown.insert(items.begin(), items.end());
    distance += intra_list_distance(items, similarity);
    last_week = std::max(last_week, query.week);
  }
  const auto released = std::count_if(history.titles.begin(), history.titles.end(),
                                      [&](const Title& t) { return t.released_week <= last_week; });
  result.recall = bootstrap_mean(recalls, config.resamples, config.history.seed);
  result.ndcg = bootstrap_mean(result.ndcgs, config.resamples, config.history.seed);
  result.coverage = static_cast<double>(shown.size()) / static_cast<double>(released);
  result.intra_list_distance = distance / static_cast<double>(queries.size());
  return result;
}

// The best parameters found for a method, with their validation nDCG.
template <class Parameters>
struct Tuned {
  Parameters parameters;
  double ndcg = -1;
};

Tuned<double> choose_weeks(const Training& training, const std::vector<Query>& queries,
                           size_t list_size) {
  Tuned<double> tuned;
  for (const double weeks : {4.0, 8.0, 13.0, 26.0, 104.0}) {
    const double ndcg = mean_ndcg(*popularity(training, weeks), queries, list_size);
    if (ndcg > tuned.ndcg) tuned = {weeks, ndcg};
  }
  return tuned;
}

Tuned<CoPurchaseConfig> choose_item_to_item(const Training& training,
                                            const std::vector<Query>& queries, size_t list_size,
                                            int64_t buyers_min) {
  Tuned<CoPurchaseConfig> tuned;
  for (const double shrinkage : {0.0, 2.0, 5.0, 10.0, 20.0, 50.0}) {
    for (const double damping : {-0.25, 0.0, 0.25}) {
      for (const size_t neighbours : {100u, 400u}) {
        const CoPurchaseConfig config{.shrinkage = shrinkage,
                                      .damping = damping,
                                      .buyers_min = buyers_min,
                                      .neighbours_max = neighbours};
        const double ndcg = mean_ndcg(*item_to_item(training, config), queries, list_size);
        if (ndcg > tuned.ndcg) tuned = {config, ndcg};
      }
    }
  }
  return tuned;
}

Tuned<double> choose_nearest_weight(const Training& training, const SimilarityMatrix& similarity,
                                    const std::vector<Query>& queries, size_t list_size) {
  Tuned<double> tuned;
  for (const double weight : {0.0, 0.25, 0.5, 0.75, 1.0}) {
    const double ndcg = mean_ndcg(*by_vectors(training, similarity, weight), queries, list_size);
    if (ndcg > tuned.ndcg) tuned = {weight, ndcg};
  }
  return tuned;
}

std::string describe(const CoPurchaseConfig& config) {
  return text("shrinkage %g, damping %g, buyers >= %lld, %zu neighbours", config.shrinkage,
              config.damping, static_cast<long long>(config.buyers_min), config.neighbours_max);
}

std::string describe(const RankingConfig& config) {
  return text("co-purchase %g, vectors %g, authors %g, next volume %g, sharpness %g, relevance %g",
              config.co_purchase_weight, config.vector_weight, config.author_weight,
              config.next_volume_bonus, config.sharpness, config.diversity.relevance);
}

struct Dataset {
  PurchaseHistory history;
  SimilarityMatrix similarity;
};

Dataset make_dataset(const StudyConfig& config, const Encode& encode,
                     const LogProgress& log_progress) {
  log_progress("generating the purchase history");
  PurchaseHistory history = simulate(config.history);
  std::vector<std::string> texts;
  for (const Title& title : history.titles) texts.push_back(suggestions::book_text(title.book));
  log_progress(text("embedding %zu titles", texts.size()));
  return {std::move(history), SimilarityMatrix(encode(texts))};
}

double cold_share(const Training& training, const std::vector<Query>& queries) {
  double cold = 0, all = 0;
  for (const Query& query : queries) {
    for (const Item item : query.relevant) {
      cold += training.buyers(item) == 0 ? 1 : 0;
      ++all;
    }
  }
  return cold / all;
}

}  // namespace

std::vector<Query> queries_of(const PurchaseHistory& history, double from_week, double to_week,
                              size_t queries_max) {
  std::map<uint32_t, std::vector<Item>> owned_by_buyer;
  std::vector<Query> queries;
  for (const SimulatedOrder& order : history.orders) {
    if (order.week >= to_week) break;
    std::vector<Item>& owned = owned_by_buyer[order.buyer];
    if (order.week >= from_week && !owned.empty()) {
      queries.push_back({owned, order.week, {order.titles.begin(), order.titles.end()}});
    }
    owned.insert(owned.end(), order.titles.begin(), order.titles.end());
  }
  if (queries.size() <= queries_max) return queries;
  std::vector<Query> sample;
  for (size_t i = 0; i < queries_max; ++i)
    sample.push_back(queries[i * queries.size() / queries_max]);
  return sample;
}

StudyResult study(const StudyConfig& config, const Encode& encode,
                  const LogProgress& log_progress) {
  const Dataset dataset = make_dataset(config, encode, log_progress);
  const PurchaseHistory& history = dataset.history;
  StudyResult result;
  result.titles = history.titles.size();
  result.buyers = config.history.buyers;
  result.orders = history.orders.size();
  for (const SimulatedOrder& order : history.orders) result.purchases += order.titles.size();

  log_progress("tuning the baselines on the validation set");
  const Training before(history, config.validation_from);
  const auto validation =
      queries_of(history, config.validation_from, config.test_from, config.queries_max / 2);
  const auto weeks = choose_weeks(before, validation, config.list_size);
  const auto pairs =
      choose_item_to_item(before, validation, config.list_size, CoPurchaseConfig().buyers_min);
  const auto any_pairs = choose_item_to_item(before, validation, config.list_size, 1);
  const auto nearest =
      choose_nearest_weight(before, dataset.similarity, validation, config.list_size);

  log_progress("evaluating on the test set");
  const Training training(history, config.test_from);
  const auto test = queries_of(history, config.test_from, config.history.weeks, config.queries_max);
  BOOKSTORE_CHECK(!validation.empty() && !test.empty(),
                  "the history has no validation or test queries");
  result.queries = test.size();
  result.cold_share = cold_share(training, test);
  const auto add = [&](std::string name, std::string parameters, const Recommender& recommender) {
    result.methods.push_back(measure(std::move(name), std::move(parameters), recommender, test,
                                     history, dataset.similarity, config));
  };
  add("popularity", text("sales of %g weeks", weeks.parameters),
      *popularity(training, weeks.parameters));
  add("item_to_item", describe(pairs.parameters), *item_to_item(training, pairs.parameters));
  add("item_to_item, any pair", describe(any_pairs.parameters),
      *item_to_item(training, any_pairs.parameters));
  add("vectors", text("nearest-neighbour weight %g", nearest.parameters),
      *by_vectors(training, dataset.similarity, nearest.parameters));
  add("ours", describe(CoPurchaseConfig()) + "; " + describe(RankingConfig()),
      *production_recommender(training, dataset.similarity, {}, {}));
  const auto gain_over = [&](size_t method) {
    return bootstrap_gain(result.methods.back().ndcgs, result.methods[method].ndcgs,
                          config.resamples, config.history.seed);
  };
  result.gain = gain_over(1);
  result.gain_over_any_pair = gain_over(2);
  return result;
}

std::vector<std::pair<double, std::string>> search_weights(const StudyConfig& config,
                                                           const Encode& encode,
                                                           const LogProgress& log_progress) {
  const Dataset dataset = make_dataset(config, encode, log_progress);
  const Training before(dataset.history, config.validation_from);
  const auto validation =
      queries_of(dataset.history, config.validation_from, config.test_from, config.queries_max / 4);
  std::vector<std::pair<double, std::string>> all;
  const auto evaluate = [&](const CoPurchaseConfig& pairs, const RankingConfig& ranking) {
    all.emplace_back(mean_ndcg(*production_recommender(before, dataset.similarity, pairs, ranking),
                               validation, config.list_size),
                     describe(pairs) + "; " + describe(ranking));
  };
  const auto best =
      choose_item_to_item(before, validation, config.list_size, CoPurchaseConfig().buyers_min);
  all.emplace_back(best.ndcg, "item-to-item only: " + describe(best.parameters));
  for (const double authors : {0.0, 0.5, 1.0, 2.0}) {
    for (const double vectors : {0.2, 0.4, 0.8}) {
      log_progress(text("authors %g, vectors %g", authors, vectors));
      for (const double next_volume : {0.5, 1.0, 2.0}) {
        for (const double relevance : {0.9, 0.95, 1.0}) {
          RankingConfig ranking{
              .vector_weight = vectors, .author_weight = authors, .next_volume_bonus = next_volume};
          ranking.diversity.relevance = relevance;
          evaluate({}, ranking);
        }
      }
    }
  }
  std::sort(all.rbegin(), all.rend());
  return all;
}

}  // namespace bookstore::recommend
