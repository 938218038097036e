#include "bench/recommend/recommend_bench.h"

#include <cstdio>

#include "absl/strings/str_format.h"
#include "base/clock.h"
#include "bench/recommend/interval_json.h"
#include "bench/recommend/recommendation_study.h"
#include "embedding/model.h"
#include "json/json.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

using recommend::Interval;
using recommend::MethodResult;
using recommend::StudyResult;

constexpr size_t kBatch = 64;  // Texts between two progress updates.

void print_json(const StudyResult& result, uint64_t seed) {
  json::Array methods;
  for (const MethodResult& method : result.methods) {
    methods.push_back(json::Object{{"name", method.name},
                                   {"parameters", method.parameters},
                                   {"recall_at_20", interval_json(method.recall)},
                                   {"ndcg_at_20", interval_json(method.ndcg)},
                                   {"coverage", method.coverage},
                                   {"intra_list_distance", method.intra_list_distance}});
  }
  const json::Object body{{"seed", seed},
                          {"titles", result.titles},
                          {"buyers", result.buyers},
                          {"orders", result.orders},
                          {"purchases", result.purchases},
                          {"queries", result.queries},
                          {"cold_share", result.cold_share},
                          {"methods", std::move(methods)},
                          {"ndcg_gain_over_item_to_item", interval_json(result.gain)},
                          {"ndcg_gain_over_any_pair", interval_json(result.gain_over_any_pair)}};
  std::puts(json::write(body).c_str());
}

std::string format_interval(const Interval& interval) {
  return absl::StrFormat("%.4f  %.4f–%.4f", interval.mean, interval.low, interval.high);
}

void print_table(const StudyResult& result) {
  terminal::Console console(stdout);
  console.line(
      absl::StrFormat("%d titles, %d buyers, %d orders, %d books bought; %d test queries; "
                      "%.1f %% of the test purchases are cold-start titles",
                      result.titles, result.buyers, result.orders, result.purchases, result.queries,
                      100 * result.cold_share));
  std::vector<std::vector<terminal::Cell>> rows;
  for (const MethodResult& method : result.methods) {
    rows.push_back({{method.name},
                    {format_interval(method.recall)},
                    {format_interval(method.ndcg)},
                    {absl::StrFormat("%.1f %%", 100 * method.coverage)},
                    {absl::StrFormat("%.3f", method.intra_list_distance)},
                    {method.parameters}});
  }
  console.table({"method", "Recall@20  (95 %)", "nDCG@20  (95 %)", "coverage",
                 "intra-list distance", "parameters"},
                rows);
  const auto print_gain = [&](const char* over, const Interval& gain) {
    console.line(absl::StrFormat("ours over %s in nDCG@20: %+.1f %% (95 %%: %+.1f to %+.1f)", over,
                                 100 * gain.mean, 100 * gain.low, 100 * gain.high));
  };
  print_gain("item_to_item", result.gain);
  print_gain("item_to_item (any pair)", result.gain_over_any_pair);
}

// Returns an encoder that uses `model` and prints its progress to `console`.
recommend::Encode encode_with(const embedding::Model& model, terminal::Console& console) {
  return [&](const std::vector<std::string>& texts) {
    const base::SystemClock clock;
    const base::SteadyMs started_ms = clock.steady_ms();
    std::vector<std::vector<float>> vectors;
    while (vectors.size() < texts.size()) {
      const size_t batch_size = std::min(kBatch, texts.size() - vectors.size());
      for (auto& vector : model.encode(std::span(texts).subspan(vectors.size(), batch_size))) {
        vectors.push_back(std::move(vector));
      }
      console.progress({"titles", vectors.size(), texts.size(), clock.steady_ms() - started_ms});
    }
    return vectors;
  };
}

}  // namespace

int bench_recommend(const BenchRecommendOptions& options) {
  const auto model = options.own_model ? embedding::Model::load_unpinned(options.model)
                                       : embedding::Model::load(options.model);
  if (!model.ok()) return terminal::fail(model.status());
  terminal::Console progress(stderr);
  const auto encode = encode_with(*model, progress);
  const auto log_progress = [&](const std::string& what) { progress.line(what); };
  recommend::StudyConfig config;
  config.history.seed = options.seed;
  config.history.loyalty = options.loyalty;
  if (options.weigh) {
    for (const auto& [ndcg, weights] : recommend::search_weights(config, encode, log_progress)) {
      std::printf("%.4f  %s\n", ndcg, weights.c_str());
    }
    return 0;
  }
  const StudyResult result = recommend::study(config, encode, log_progress);
  if (options.as_json) {
    print_json(result, options.seed);
  } else {
    print_table(result);
  }
  return 0;
}

}  // namespace bookstore::bench
