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
#include "base/status.h"
#include "bench/load/latency_histogram.h"
#include "bench/search/crossover_bench.h"
#include "bench/search/quality_bench.h"
#include "bench/search/searcher.h"
#include "json/json.h"
#include "platform/state/endpoints.h"
#include "platform/state/install_paths.h"
#include "platform/state/state_dir.h"
#include "postgres/pool.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

using catalogue::Filters;

constexpr size_t kDepth = 10;
constexpr base::DurationMs kQueryTimeoutMs = 30'000;
constexpr size_t kRecallQueries = 100;
constexpr size_t kLoadQueries = 200;
constexpr double kTieTolerance = 1e-6;

constexpr postgres::Statement kSample{
    "SELECT title, description, language FROM catalogue.published_books "
    "ORDER BY md5(book_id || $1), book_id LIMIT $2"};
constexpr postgres::Statement kPrices{
    "SELECT percentile_disc($1::float8[]) WITHIN GROUP (ORDER BY price_minor)::text AS prices, "
    "count(*) AS books FROM catalogue.published_books"};

struct SampledQuery {
  std::string query;
  std::vector<float> vector;
};

// Samples `count` queries from the catalogue, alternating between titles and the first words of
// descriptions.
absl::StatusOr<std::vector<SampledQuery>> sample_queries(postgres::Pool& pool,
                                                         const suggestions::ServedModel& model,
                                                         size_t count, uint64_t seed) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, pool.query(kSample, {std::to_string(seed), static_cast<int64_t>(count)},
                                  base::Deadline::after(pool.clock(), kQueryTimeoutMs)));
  std::vector<SampledQuery> samples;
  for (const postgres::Row& row : rows.rows_or_die()) {
    std::string query = row.text("title");
    const std::string description = row.text("description");
    if (samples.size() % 2 == 1 && !description.empty()) {
      query =
          description.substr(0, description.find(' ', std::min<size_t>(60, description.size())));
    }
    samples.push_back({query, model.encode_query(query)});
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
  const auto prices = postgres::parse_array(rows.row_or_die().raw("prices"));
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
  const suggestions::VectorSearch& vectors = searcher.default_model().vectors();
  double total = 0;
  size_t incomplete_results = 0;
  for (size_t i = 0; i < kRecallQueries && i < samples.size(); ++i) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto exact_neighbours,
        vectors.exact(samples[i].vector, selectivity.filters, kDepth, searcher.deadline()));
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto neighbours,
        vectors.nearest(samples[i].vector, selectivity.filters, kDepth, searcher.deadline()));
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

using RunQuery = std::function<absl::Status(ShopSearch&, const SampledQuery&)>;

// Runs a closed-loop load test: each client sends its next query when the previous one completes.
absl::StatusOr<LatencyHistogram> run_load(const BenchSearchOptions& options,
                                          const std::vector<SampledQuery>& samples,
                                          const RunQuery& run_query) {
  ShopSearch warm_up(options.url);
  for (const SampledQuery& sampled : samples)
    BOOKSTORE_RETURN_IF_ERROR(run_query(warm_up, sampled));
  std::vector<std::vector<int64_t>> latencies_us(static_cast<size_t>(options.clients));
  std::vector<absl::Status> failures(latencies_us.size());
  std::vector<std::thread> clients;
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(options.seconds);
  clients.reserve(latencies_us.size());
  for (size_t client = 0; client < latencies_us.size(); ++client) {
    clients.emplace_back([&, client] {
      ShopSearch shop(options.url);
      for (size_t i = client * 31; std::chrono::steady_clock::now() < end; ++i) {
        const auto started = std::chrono::steady_clock::now();
        if (absl::Status status = run_query(shop, samples[i % samples.size()]); !status.ok()) {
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
absl::Status measure_scale(Searcher& searcher, const BenchSearchOptions& options) {
  postgres::Pool& pool = searcher.pool();
  suggestions::ServedModel& model = searcher.default_model();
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
  const auto run = [&](const std::string& name, const RunQuery& run_query) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto histogram, run_load(options, samples, run_query));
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
  BOOKSTORE_RETURN_IF_ERROR(run("semantic, 10 nearest", [&](ShopSearch&, const auto& sampled) {
    return searcher.semantic_hits(model, sampled.vector, kDepth).status();
  }));
  std::atomic<int64_t> degraded = 0;
  for (const auto mode : {catalogue::SearchMode::kKeyword, catalogue::SearchMode::kHybrid}) {
    const auto search = [&](ShopSearch& shop, const SampledQuery& sampled) {
      const auto result = shop.search(sampled.query, mode);
      degraded += result.ok() && result->degraded;
      return result.status();
    };
    BOOKSTORE_RETURN_IF_ERROR(run(std::string(to_string(mode)), search));
  }
  if (!options.as_json) {
    console.table({"load", "p50", "p99", "throughput"}, rows);
    console.line(absl::StrFormat(
        "%d clients, one query in flight each. The first row measures only the database, and the "
        "others GET /v1/books. %d responses were degraded.",
        options.clients, degraded.load()));
    return absl::OkStatus();
  }
  std::puts(json::write(json::Object{{"clients", options.clients},
                                     {"degraded", degraded.load()},
                                     {"indexed", model.vectors().indexed()},
                                     {"recall", std::move(recalls)},
                                     {"load", std::move(loads)}})
                .c_str());
  return absl::OkStatus();
}

absl::Status measure_crossover(Searcher& searcher, const std::string& database,
                               const BenchSearchOptions& options) {
  const suggestions::ServedModel& model = searcher.default_model();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto samples,
                             sample_queries(searcher.pool(), model, kRecallQueries, options.seed));
  std::vector<std::vector<float>> queries;
  queries.reserve(samples.size());
  for (const SampledQuery& sampled : samples) queries.push_back(sampled.vector);
  return bench_crossover(searcher.pool(), database, model.revision(), queries, options.as_json);
}

absl::StatusOr<std::vector<QueryFile>> read_query_files(std::vector<std::filesystem::path> paths) {
  if (paths.empty()) paths = {platform::project_root() / "bench/search/queries.tsv"};
  std::vector<QueryFile> files;
  for (const std::filesystem::path& path : paths) {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, base::read_file(path));
    auto queries = read_queries(text);
    if (!queries.ok()) return base::annotate(queries.status(), path.string());
    files.push_back({path, *std::move(queries)});
  }
  return files;
}

absl::Status run_bench(BenchSearchOptions options) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto files, read_query_files(options.queries));
  platform::Endpoints platform;
  platform.database = options.database;
  if (options.database.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(platform,
                               platform::running_endpoints(platform::StateDir(options.state)));
    if (options.url.empty()) options.url = platform.http_url();
  }
  if (options.url.ends_with('/')) options.url.pop_back();
  if (options.url.empty() && !options.crossover)
    return absl::InvalidArgumentError("with --database, also pass the shop's address as --url");
  if (!options.precision.empty()) platform.precision = options.precision;
  if (options.model.empty())
    return absl::FailedPreconditionError("--model DIR is required; './bookstore bench' sets it");
  if (!options.multilingual_model.empty()) platform.multilingual_model = options.multilingual_model;
  if (options.scale || options.crossover) platform.multilingual_model.clear();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto searcher, Searcher::open(platform.database,
                                                                 {.folder = options.model,
                                                                  .own = options.own_model,
                                                                  .precision = platform.precision},
                                                                 platform.multilingual_model));
  if (options.scale) return measure_scale(*searcher, options);
  if (options.crossover) return measure_crossover(*searcher, platform.database, options);
  ShopSearch shop(options.url);
  return bench_quality(*searcher, shop, files, options);
}

}  // namespace

int bench_search(const BenchSearchOptions& options) {
  const absl::Status status = run_bench(options);
  return status.ok() ? 0 : terminal::fail(status);
}

}  // namespace bookstore::bench
