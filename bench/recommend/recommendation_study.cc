#include "bench/recommend/recommendation_study.h"

#include <algorithm>
#include <cstdio>
#include <map>

#include "base/check.h"
#include "suggestions/vectors/book_text.h"

namespace bookstore::recommend {
namespace {

using suggestions::CoPurchaseRule;
using suggestions::RankingRule;

template <class... Values>
std::string text(const char* format, Values... values) {
  char buffer[200];
  std::snprintf(buffer, sizeof buffer, format, values...);
  return buffer;
}

double mean_ndcg(const Recommender& recommender, const std::vector<Query>& queries, size_t list) {
  double sum = 0;
  for (const Query& query : queries) {
    sum += ndcg_at(recommender.recommend(query, list), query.wanted, list);
  }
  return sum / static_cast<double>(queries.size());
}

double intra_list_distance(const std::vector<Item>& items, const Nearness& nearness) {
  double sum = 0;
  size_t pairs = 0;
  for (size_t a = 0; a < items.size(); ++a) {
    for (size_t b = a + 1; b < items.size(); ++b, ++pairs) {
      sum += 1 - nearness.cosine(items[a], items[b]);
    }
  }
  return pairs == 0 ? 0 : sum / static_cast<double>(pairs);
}

MethodResult measure(std::string name, std::string parameters, const Recommender& recommender,
                     const std::vector<Query>& queries, const PurchaseHistory& history,
                     const Nearness& nearness, const StudyRule& rule) {
  MethodResult result{std::move(name), std::move(parameters), {}, {}, 0, 0, {}};
  std::vector<double> recalls;
  std::set<Item> shown;
  double distance = 0, last_week = 0;
  for (const Query& query : queries) {
    const std::vector<Item> items = recommender.recommend(query, rule.list);
    recalls.push_back(recall_at(items, query.wanted, rule.list));
    result.ndcgs.push_back(ndcg_at(items, query.wanted, rule.list));
    shown.insert(items.begin(), items.end());
    distance += intra_list_distance(items, nearness);
    last_week = std::max(last_week, query.week);
  }
  const auto out = std::count_if(history.titles.begin(), history.titles.end(),
                                 [&](const Title& t) { return t.released_week <= last_week; });
  result.recall = bootstrap_mean(recalls, rule.resamples, rule.history.seed);
  result.ndcg = bootstrap_mean(result.ndcgs, rule.resamples, rule.history.seed);
  result.coverage = static_cast<double>(shown.size()) / static_cast<double>(out);
  result.intra_list_distance = distance / static_cast<double>(queries.size());
  return result;
}

// The best parameters found for a method, with their validation nDCG.
template <class Parameters>
struct Chosen {
  Parameters parameters;
  double ndcg = -1;
};

Chosen<double> choose_weeks(const Training& training, const std::vector<Query>& queries,
                            size_t list) {
  Chosen<double> chosen;
  for (const double weeks : {4.0, 8.0, 13.0, 26.0, 104.0}) {
    const double ndcg = mean_ndcg(*popularity(training, weeks), queries, list);
    if (ndcg > chosen.ndcg) chosen = {weeks, ndcg};
  }
  return chosen;
}

Chosen<CoPurchaseRule> choose_item_to_item(const Training& training,
                                           const std::vector<Query>& queries, size_t list,
                                           int64_t buyers_min) {
  Chosen<CoPurchaseRule> chosen;
  for (const double shrinkage : {0.0, 2.0, 5.0, 10.0, 20.0, 50.0}) {
    for (const double damping : {-0.25, 0.0, 0.25}) {
      for (const size_t neighbours : {100u, 400u}) {
        const CoPurchaseRule rule{.shrinkage = shrinkage,
                                  .damping = damping,
                                  .buyers_min = buyers_min,
                                  .neighbours_max = neighbours};
        const double ndcg = mean_ndcg(*item_to_item(training, rule), queries, list);
        if (ndcg > chosen.ndcg) chosen = {rule, ndcg};
      }
    }
  }
  return chosen;
}

Chosen<double> choose_nearest_weight(const Training& training, const Nearness& nearness,
                                     const std::vector<Query>& queries, size_t list) {
  Chosen<double> chosen;
  for (const double weight : {0.0, 0.25, 0.5, 0.75, 1.0}) {
    const double ndcg = mean_ndcg(*by_vectors(training, nearness, weight), queries, list);
    if (ndcg > chosen.ndcg) chosen = {weight, ndcg};
  }
  return chosen;
}

std::string describe(const CoPurchaseRule& rule) {
  return text("shrinkage %g, damping %g, buyers >= %lld, %zu neighbours", rule.shrinkage,
              rule.damping, static_cast<long long>(rule.buyers_min), rule.neighbours_max);
}

std::string describe(const RankingRule& rule) {
  return text("co-purchase %g, vectors %g, authors %g, next volume %g, sharpness %g, relevance %g",
              rule.co_purchase_weight, rule.vector_weight, rule.author_weight, rule.next_volume,
              rule.sharpness, rule.diversity.relevance);
}

struct World {
  PurchaseHistory history;
  Nearness nearness;
};

World make_world(const StudyRule& rule, const Encode& encode, const Say& say) {
  say("generating the purchase history");
  PurchaseHistory history = simulate(rule.history);
  std::vector<std::string> texts;
  for (const Title& title : history.titles) texts.push_back(suggestions::book_text(title.book));
  say(text("embedding %zu titles", texts.size()));
  return {std::move(history), Nearness(encode(texts))};
}

double cold_share(const Training& training, const std::vector<Query>& queries) {
  double cold = 0, all = 0;
  for (const Query& query : queries) {
    for (const Item item : query.wanted) {
      cold += training.buyers(item) == 0 ? 1 : 0;
      ++all;
    }
  }
  return cold / all;
}

}  // namespace

std::vector<Query> queries_of(const PurchaseHistory& history, double from_week, double to_week,
                              size_t most) {
  std::map<uint32_t, std::vector<Item>> shelves;
  std::vector<Query> queries;
  for (const BoughtOrder& order : history.orders) {
    if (order.week >= to_week) break;
    std::vector<Item>& shelf = shelves[order.buyer];
    if (order.week >= from_week && !shelf.empty()) {
      queries.push_back({shelf, order.week, {order.titles.begin(), order.titles.end()}});
    }
    shelf.insert(shelf.end(), order.titles.begin(), order.titles.end());
  }
  if (queries.size() <= most) return queries;
  std::vector<Query> spread;
  for (size_t i = 0; i < most; ++i) spread.push_back(queries[i * queries.size() / most]);
  return spread;
}

StudyResult study(const StudyRule& rule, const Encode& encode, const Say& say) {
  const World world = make_world(rule, encode, say);
  const PurchaseHistory& history = world.history;
  StudyResult result;
  result.titles = history.titles.size();
  result.buyers = rule.history.buyers;
  result.orders = history.orders.size();
  for (const BoughtOrder& order : history.orders) result.purchases += order.titles.size();

  say("tuning the baselines on the validation set");
  const Training before(history, rule.validation_from);
  const auto validation =
      queries_of(history, rule.validation_from, rule.test_from, rule.queries_max / 2);
  const auto weeks = choose_weeks(before, validation, rule.list);
  const auto pairs =
      choose_item_to_item(before, validation, rule.list, CoPurchaseRule().buyers_min);
  const auto any_pairs = choose_item_to_item(before, validation, rule.list, 1);
  const auto nearest = choose_nearest_weight(before, world.nearness, validation, rule.list);

  say("evaluating on the test set");
  const Training training(history, rule.test_from);
  const auto test = queries_of(history, rule.test_from, rule.history.weeks, rule.queries_max);
  BOOKSTORE_CHECK(!validation.empty() && !test.empty(), "the history has no validation or test queries");
  result.queries = test.size();
  result.cold_share = cold_share(training, test);
  const auto add = [&](std::string name, std::string parameters, const Recommender& recommender) {
    result.methods.push_back(measure(std::move(name), std::move(parameters), recommender, test,
                                     history, world.nearness, rule));
  };
  add("popularity", text("sales of %g weeks", weeks.parameters),
      *popularity(training, weeks.parameters));
  add("item_to_item", describe(pairs.parameters), *item_to_item(training, pairs.parameters));
  add("item_to_item, any pair", describe(any_pairs.parameters),
      *item_to_item(training, any_pairs.parameters));
  add("vectors", text("nearest-neighbour weight %g", nearest.parameters),
      *by_vectors(training, world.nearness, nearest.parameters));
  add("ours", describe(CoPurchaseRule()) + "; " + describe(RankingRule()),
      *ours(training, world.nearness, {}, {}));
  const auto gain_over = [&](size_t method) {
    return bootstrap_gain(result.methods.back().ndcgs, result.methods[method].ndcgs, rule.resamples,
                          rule.history.seed);
  };
  result.gain = gain_over(1);
  result.gain_over_any_pair = gain_over(2);
  return result;
}

std::vector<std::pair<double, std::string>> weigh(const StudyRule& rule, const Encode& encode,
                                                  const Say& say) {
  const World world = make_world(rule, encode, say);
  const Training before(world.history, rule.validation_from);
  const auto validation =
      queries_of(world.history, rule.validation_from, rule.test_from, rule.queries_max / 4);
  std::vector<std::pair<double, std::string>> all;
  const auto ask = [&](const CoPurchaseRule& pairs, const RankingRule& ranking) {
    all.emplace_back(
        mean_ndcg(*ours(before, world.nearness, pairs, ranking), validation, rule.list),
        describe(pairs) + "; " + describe(ranking));
  };
  const auto best = choose_item_to_item(before, validation, rule.list, CoPurchaseRule().buyers_min);
  all.emplace_back(best.ndcg, "item-to-item only: " + describe(best.parameters));
  for (const double authors : {0.0, 0.5, 1.0, 2.0}) {
    for (const double vectors : {0.2, 0.4, 0.8}) {
      say(text("authors %g, vectors %g", authors, vectors));
      for (const double next_volume : {0.5, 1.0, 2.0}) {
        for (const double relevance : {0.9, 0.95, 1.0}) {
          RankingRule ranking{
              .vector_weight = vectors, .author_weight = authors, .next_volume = next_volume};
          ranking.diversity.relevance = relevance;
          ask({}, ranking);
        }
      }
    }
  }
  std::sort(all.rbegin(), all.rend());
  return all;
}

}  // namespace bookstore::recommend
