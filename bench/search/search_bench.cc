#include "bench/search/search_bench.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <functional>
#include <thread>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/file.h"
#include "base/random.h"
#include "base/status.h"
#include "bench/load/latency_histogram.h"
#include "bench/recommend/interval_json.h"
#include "bench/search/crossover_bench.h"
#include "bench/search/ranking_quality.h"
#include "catalogue/isbn.h"
#include "catalogue/search/keyword_search.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/store.h"
#include "embedding/model.h"
#include "json/json.h"
#include "platform/state/endpoints.h"
#include "platform/state/install_paths.h"
#include "platform/state/state_dir.h"
#include "postgres/pool.h"
#include "suggestions/vectors/vector_index.h"
#include "suggestions/vectors/vector_search.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

using catalogue::Filters;
using catalogue::SearchMode;
using recommend::Interval;

constexpr size_t kDepth = 10;
constexpr size_t kResamples = 2'000;
constexpr base::DurationMs kQueryTimeoutMs = 30'000;
constexpr size_t kRecallQueries = 100;
constexpr size_t kLoadQueries = 200;
constexpr double kTieTolerance = 1e-6;
constexpr SearchMode kModes[] = {SearchMode::kKeyword, SearchMode::kSemantic, SearchMode::kHybrid};

constexpr postgres::Statement kSample{
    "SELECT title, description, language FROM catalogue.published_books "
    "ORDER BY md5(book_id || $1), book_id LIMIT $2"};
constexpr postgres::Statement kPrices{
    "SELECT percentile_disc($1::float8[]) WITHIN GROUP (ORDER BY price_minor)::text AS prices, "
    "count(*) AS books FROM catalogue.published_books"};

// Runs keyword search, vector search and rank fusion in this process, without the services.
class Searcher {
 public:
  Searcher(postgres::Pool& keyword, postgres::Pool& semantic, const std::string& revision)
      : clock_(keyword.clock()), keyword_(keyword), vectors_(semantic, revision) {}

  suggestions::VectorSearch& vectors() { return vectors_; }
  base::Deadline deadline() const { return base::Deadline::after(clock_, kQueryTimeoutMs); }

  absl::StatusOr<std::vector<catalogue::ScoredBook>> semantic_search(
      const std::vector<float>& vector, const Filters& filters, size_t limit) const {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto neighbours,
                               vectors_.nearest(vector, filters, limit, deadline()));
    std::vector<catalogue::ScoredBook> found;
    for (const auto& hit : neighbours) found.push_back({hit.book_id, hit.similarity});
    return found;
  }
  absl::StatusOr<std::vector<std::string>> search(SearchMode mode, const std::string& query,
                                                  const std::vector<float>& vector) {
    catalogue::SearchLists lists;
    BOOKSTORE_ASSIGN_OR_RETURN(auto keyword, keyword_.search(query, {}, deadline()));
    const bool isbn = catalogue::read_isbn(query).has_value();
    lists.has_known_term = keyword.has_known_term;
    lists.exact_matches = std::move(keyword.exact_matches);
    lists.keyword = std::move(keyword.matches);
    if (mode != SearchMode::kKeyword && !isbn) {
      BOOKSTORE_ASSIGN_OR_RETURN(lists.semantic,
                                 semantic_search(vector, {}, catalogue::kListDepth));
    }
    return catalogue::rank_results(mode, std::move(lists));
  }

 private:
  const base::Clock& clock_;
  catalogue::KeywordSearch keyword_;
  suggestions::VectorSearch vectors_;
};

std::vector<terminal::Cell> interval_row(std::string name, const Interval& ndcg,
                                         const Interval& recall) {
  return {{std::move(name)},
          {absl::StrFormat("%.3f  %.3f-%.3f", ndcg.mean, ndcg.low, ndcg.high)},
          {absl::StrFormat("%.3f  %.3f-%.3f", recall.mean, recall.low, recall.high)}};
}

// Returns the bootstrap confidence interval of the mean. `values` may be empty because a small
// query file can leave one of the two splits without queries.
Interval interval_of(const std::vector<double>& values, uint64_t seed) {
  return values.empty() ? Interval{} : recommend::bootstrap_mean(values, kResamples, seed);
}

// Reports, for queries with and without relevant books, how many returned results and the quantiles
// of the nearest book's cosine similarity. The similarity thresholds in
// catalogue/search/rank_fusion.cc are derived from these figures.
absl::StatusOr<json::Object> measure_thresholds(Searcher& searcher, const embedding::Model& model,
                                                const std::vector<LabelledQuery>& queries,
                                                std::vector<std::vector<terminal::Cell>>& rows) {
  json::Object report;
  for (const bool answerable : {true, false}) {
    std::vector<double> nearest;
    size_t with_results = 0;
    for (const LabelledQuery& query : queries) {
      if (query.grades.empty() == answerable) continue;
      const std::vector<float> vector = model.encode(query.text);
      BOOKSTORE_ASSIGN_OR_RETURN(const auto books, searcher.semantic_search(vector, {}, 1));
      nearest.push_back(books.empty() ? 0 : books[0].score);
      BOOKSTORE_ASSIGN_OR_RETURN(const auto results,
                                 searcher.search(SearchMode::kHybrid, query.text, vector));
      with_results += results.empty() ? 0 : 1;
    }
    if (nearest.empty()) continue;
    std::sort(nearest.begin(), nearest.end());
    const auto quantile = [&](double share) {
      return nearest[static_cast<size_t>(share * static_cast<double>(nearest.size() - 1))];
    };
    const std::string name = answerable ? "answerable" : "unanswerable";
    rows.push_back(
        {{name},
         {absl::StrFormat("%d of %d", with_results, nearest.size())},
         {absl::StrFormat("%.2f  %.2f  %.2f", quantile(0.05), quantile(0.5), quantile(0.95))}});
    report[name] = json::Object{{"queries", nearest.size()},
                                {"with_results", with_results},
                                {"nearest_p5", quantile(0.05)},
                                {"nearest_p50", quantile(0.5)},
                                {"nearest_p95", quantile(0.95)}};
  }
  return report;
}

// Measures nDCG@10 and recall@10 of each search mode. Queries of each kind alternate between the
// test split (index 1) and the tuning split (index 0).
absl::Status measure_quality(Searcher& searcher, const embedding::Model& model,
                             const std::vector<LabelledQuery>& queries,
                             const BenchSearchOptions& options) {
  std::vector<std::vector<terminal::Cell>> rows;
  json::Object report;
  double best_single[2] = {0, 0}, hybrid[2] = {0, 0};
  for (const SearchMode mode : kModes) {
    std::vector<double> ndcgs[2], recalls[2];
    std::map<std::string, std::vector<double>> by_kind;
    std::map<std::string, int> seen;
    for (const LabelledQuery& query : queries) {
      if (query.grades.empty()) continue;
      BOOKSTORE_ASSIGN_OR_RETURN(const auto results,
                                 searcher.search(mode, query.text, model.encode(query.text)));
      const int split = ++seen[query.kind] % 2;
      ndcgs[split].push_back(ndcg(query, results, kDepth));
      recalls[split].push_back(recall(query, results, kDepth));
      if (split == 1) by_kind[query.kind].push_back(ndcgs[split].back());
    }
    const std::string name(catalogue::to_string(mode));
    for (const int split : {1, 0}) {
      const Interval n = interval_of(ndcgs[split], options.seed);
      const Interval r = interval_of(recalls[split], options.seed);
      rows.push_back(interval_row(name + (split == 1 ? "" : " (tuning split)"), n, r));
      report[name + (split == 1 ? "" : "_tuning")] = json::Object{{"queries", ndcgs[split].size()},
                                                                  {"ndcg10", interval_json(n)},
                                                                  {"recall10", interval_json(r)}};
      double& best = mode == SearchMode::kHybrid ? hybrid[split] : best_single[split];
      best = std::max(best, n.mean);
    }
    json::Object kinds;
    for (const auto& [kind, values] : by_kind) kinds[kind] = interval_of(values, options.seed).mean;
    report[name + "_ndcg10_by_kind"] = std::move(kinds);
  }
  const double gain = hybrid[1] / std::max(best_single[1], 1e-9) - 1;
  report["hybrid_over_better_single"] = gain;
  std::vector<std::vector<terminal::Cell>> threshold_rows;
  BOOKSTORE_ASSIGN_OR_RETURN(report["thresholds"],
                             measure_thresholds(searcher, model, queries, threshold_rows));
  if (options.as_json) {
    std::puts(json::write(report).c_str());
    return absl::OkStatus();
  }
  terminal::Console console(stdout);
  console.table({"mode", "nDCG@10, 95 % interval", "recall@10"}, rows);
  console.line(
      absl::StrFormat("nDCG gain of hybrid over the best single mode: %+.1f %%", 100 * gain));
  console.table({"queries", "with results", "top similarity: p5, p50, p95"}, threshold_rows);
  return absl::OkStatus();
}

struct SampledQuery {
  std::string query;
  std::vector<float> vector;
};

// Samples `count` queries from the catalogue, alternating between titles and the first words of
// descriptions.
absl::StatusOr<std::vector<SampledQuery>> sample_queries(postgres::Pool& pool,
                                                         const embedding::Model& model,
                                                         size_t count, uint64_t seed) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, pool.query(kSample, {std::to_string(seed), static_cast<int64_t>(count)},
                                  base::Deadline::after(pool.clock(), kQueryTimeoutMs)));
  std::vector<SampledQuery> samples;
  for (const postgres::Row& row : rows) {
    std::string query = row.text("title");
    if (samples.size() % 2 == 1) {
      const std::string description = row.text("description");
      query =
          description.substr(0, description.find(' ', std::min<size_t>(60, description.size())));
    }
    samples.push_back({query, model.encode(query)});
  }
  return samples;
}

struct Selectivity {
  std::string name;
  Filters filters;
};

absl::StatusOr<std::vector<Selectivity>> selectivities(postgres::Pool& pool) {
  const std::vector<double> shares = {0.001, 0.01, 0.1, 0.5, 1};
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query(kPrices, {shares}, base::Deadline::after(pool.clock(), kQueryTimeoutMs)));
  const auto prices = postgres::parse_array(rows[0].raw("prices"));
  std::vector<Selectivity> all = {{"unfiltered", {}}};
  for (size_t i = 0; prices && i < prices->size(); ++i)
    all.push_back({absl::StrFormat("price, %g %%", 100 * shares[i]),
                   {.price_minor_max = std::stoll((*prices)[i])}});
  all.push_back({"subject, first editions", {.subject = "first editions"}});
  return all;
}

// Measures the recall@10 of vector search against an exact scan under one filter.
absl::StatusOr<json::Object> measure_recall(Searcher& searcher,
                                            const std::vector<SampledQuery>& samples,
                                            const Selectivity& selectivity,
                                            std::vector<terminal::Cell>& row) {
  double total = 0;
  size_t incomplete_results = 0;
  for (size_t i = 0; i < kRecallQueries && i < samples.size(); ++i) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto exact_neighbours,
                               searcher.vectors().exact(samples[i].vector, selectivity.filters,
                                                        kDepth, searcher.deadline()));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto neighbours,
                               searcher.vectors().nearest(samples[i].vector, selectivity.filters,
                                                          kDepth, searcher.deadline()));
    incomplete_results += neighbours.size() < exact_neighbours.size();
    size_t found = 0;
    // A hit that ties with the last exact neighbour counts as correct.
    for (const auto& hit : neighbours)
      found += !exact_neighbours.empty() &&
               hit.similarity >= exact_neighbours.back().similarity - kTieTolerance;
    total += exact_neighbours.empty()
                 ? 1
                 : static_cast<double>(found) / static_cast<double>(exact_neighbours.size());
  }
  const double mean =
      total / static_cast<double>(std::min(kRecallQueries, std::max<size_t>(1, samples.size())));
  row = {{selectivity.name}, {absl::StrFormat("%.4f", mean)}, {std::to_string(incomplete_results)}};
  return json::Object{{"recall10", mean}, {"incomplete_results", incomplete_results}};
}

// Runs a closed-loop load test: each client sends its next query when the previous one completes.
absl::StatusOr<LatencyHistogram> run_load(const BenchSearchOptions& options,
                                          const std::function<absl::Status(size_t)>& run_query) {
  std::vector<std::vector<int64_t>> latencies_us(static_cast<size_t>(options.clients));
  std::vector<absl::Status> failures(latencies_us.size());
  std::vector<std::thread> clients;
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(options.seconds);
  for (size_t client = 0; client < latencies_us.size(); ++client) {
    clients.emplace_back([&, client] {
      for (size_t i = client * 31; std::chrono::steady_clock::now() < end; ++i) {
        const auto started = std::chrono::steady_clock::now();
        if (absl::Status status = run_query(i); !status.ok()) {
          failures[client] = std::move(status);
          return;
        }
        latencies_us[client].push_back(std::chrono::duration_cast<std::chrono::microseconds>(
                                           std::chrono::steady_clock::now() - started)
                                           .count());
      }
    });
  }
  for (std::thread& client : clients) client.join();
  LatencyHistogram all;
  for (size_t i = 0; i < latencies_us.size(); ++i) {
    BOOKSTORE_RETURN_IF_ERROR(failures[i]);
    for (const int64_t duration_us : latencies_us[i]) all.record(duration_us);
  }
  return all;
}

// Implements `--scale`: measures recall per filter selectivity, then latency and throughput.
absl::Status measure_scale(Searcher& searcher, postgres::Pool& pool, const embedding::Model& model,
                           const BenchSearchOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto samples,
                             sample_queries(pool, model, kLoadQueries, options.seed));
  if (samples.empty()) return absl::FailedPreconditionError("the catalogue is empty");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto all, selectivities(pool));
  terminal::Console console(options.as_json ? stderr : stdout);
  json::Object recalls, loads;
  std::vector<std::vector<terminal::Cell>> rows;
  for (const Selectivity& selectivity : all) {
    BOOKSTORE_ASSIGN_OR_RETURN(recalls[selectivity.name],
                               measure_recall(searcher, samples, selectivity, rows.emplace_back()));
  }
  if (!options.as_json) console.table({"filter", "recall@10", "incomplete results"}, rows);
  rows.clear();
  const auto run =
      [&](const std::string& name,
          const std::function<absl::Status(const SampledQuery&)>& run_query) -> absl::Status {
    const auto run_sample = [&](size_t i) { return run_query(samples[i % samples.size()]); };
    for (size_t i = 0; i < samples.size(); ++i)
      BOOKSTORE_RETURN_IF_ERROR(run_sample(i));  // Warm-up.
    BOOKSTORE_ASSIGN_OR_RETURN(const LatencyHistogram histogram, run_load(options, run_sample));
    const auto ms = [&](double share) {
      return static_cast<double>(histogram.quantile_us(share)) / 1'000.0;
    };
    const double per_s = static_cast<double>(histogram.count()) / options.seconds;
    rows.push_back({{name},
                    {absl::StrFormat("%.1f ms", ms(0.5))},
                    {absl::StrFormat("%.1f ms", ms(0.99))},
                    {absl::StrFormat("%.0f/s", per_s)}});
    loads[name] = json::Object{{"p50_ms", ms(0.5)}, {"p99_ms", ms(0.99)}, {"per_s", per_s}};
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(run("semantic, 10 nearest", [&](const SampledQuery& sampled) {
    return searcher.semantic_search(sampled.vector, {}, kDepth).status();
  }));
  BOOKSTORE_RETURN_IF_ERROR(run("keyword", [&](const SampledQuery& sampled) {
    return searcher.search(SearchMode::kKeyword, sampled.query, sampled.vector).status();
  }));
  BOOKSTORE_RETURN_IF_ERROR(run("hybrid, 50 of each", [&](const SampledQuery& sampled) {
    return searcher.search(SearchMode::kHybrid, sampled.query, sampled.vector).status();
  }));
  if (!options.as_json) {
    console.table({"load", "p50", "p99", "throughput"}, rows);
    console.line(std::to_string(options.clients) +
                 " clients, one query in flight each; query embedding time excluded");
    return absl::OkStatus();
  }
  std::puts(json::write(json::Object{{"clients", options.clients},
                                     {"indexed", searcher.vectors().indexed()},
                                     {"recall", std::move(recalls)},
                                     {"load", std::move(loads)}})
                .c_str());
  return absl::OkStatus();
}

absl::Status run_bench(const BenchSearchOptions& options) {
  platform::Endpoints platform;
  platform.database = options.database;
  if (options.database.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(platform,
                               platform::running_endpoints(platform::StateDir(options.state)));
  }
  if (!options.precision.empty()) platform.precision = options.precision;
  if (options.model.empty())
    return absl::FailedPreconditionError("--model DIR is required; './bookstore bench' sets it");
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto model,
      embedding::load_chosen(
          {.folder = options.model, .own = options.own_model, .precision = platform.precision}));
  const base::SystemClock clock;
  // Uses separate pools for keyword search and vector search, as the services do.
  postgres::Pool keyword(postgres::pool_for_searches(platform.database), clock);
  postgres::Pool pool(postgres::pool_for_searches(platform.database), clock);
  Searcher searcher(keyword, pool, model.revision());
  const suggestions::VectorIndex index(platform.database, model.revision(), clock);
  BOOKSTORE_ASSIGN_OR_RETURN(const bool usable, index.usable());
  searcher.vectors().set_indexed(usable);
  if (options.scale) return measure_scale(searcher, pool, model, options);
  if (options.crossover) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto samples,
                               sample_queries(pool, model, kRecallQueries, options.seed));
    std::vector<std::vector<float>> queries;
    for (const SampledQuery& sampled : samples) queries.push_back(sampled.vector);
    return bench_crossover(pool, platform.database, model.revision(), queries, options.as_json);
  }
  const auto file = options.queries.empty() ? platform::project_root() / "bench/search/queries.tsv"
                                            : options.queries;
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, base::read_file(file));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto queries, read_queries(text));
  return measure_quality(searcher, model, queries, options);
}

}  // namespace

int bench_search(const BenchSearchOptions& options) {
  const absl::Status status = run_bench(options);
  return status.ok() ? 0 : terminal::fail(status);
}

}  // namespace bookstore::bench
