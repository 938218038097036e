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
constexpr base::DurationMs kQuestionMs = 30'000;
constexpr size_t kRecallQuestions = 100;
constexpr size_t kLoadQuestions = 200;
constexpr double kTie = 1e-6;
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
  Searcher(postgres::Pool& words, postgres::Pool& meaning, const std::string& revision)
      : clock_(words.clock()), words_(words), vectors_(meaning, revision) {}

  suggestions::VectorSearch& vectors() { return vectors_; }
  base::Deadline deadline() const { return base::Deadline::after(clock_, kQuestionMs); }

  absl::StatusOr<std::vector<catalogue::Found>> by_meaning(const std::vector<float>& vector,
                                                           const Filters& filters,
                                                           size_t limit) const {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto near,
                               vectors_.nearest(vector, filters, limit, deadline()));
    std::vector<catalogue::Found> found;
    for (const auto& hit : near) found.push_back({hit.book_id, hit.similarity});
    return found;
  }
  absl::StatusOr<std::vector<std::string>> answer(SearchMode mode, const std::string& question,
                                                  const std::vector<float>& vector) {
    catalogue::SearchLists lists;
    BOOKSTORE_ASSIGN_OR_RETURN(auto words, words_.search(question, {}, deadline()));
    const bool isbn = catalogue::read_isbn(question).has_value();
    lists.known = words.known;
    lists.named = std::move(words.named);
    lists.words = std::move(words.found);
    if (mode != SearchMode::kKeyword && !isbn) {
      BOOKSTORE_ASSIGN_OR_RETURN(lists.meaning, by_meaning(vector, {}, catalogue::kListDepth));
    }
    return catalogue::rank_answers(mode, std::move(lists));
  }

 private:
  const base::Clock& clock_;
  catalogue::KeywordSearch words_;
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
absl::StatusOr<json::Object> refusals(Searcher& searcher, const embedding::Model& model,
                                      const std::vector<LabelledQuestion>& questions,
                                      std::vector<std::vector<terminal::Cell>>& rows) {
  json::Object report;
  for (const bool with_answer : {true, false}) {
    std::vector<double> nearest;
    size_t answered = 0;
    for (const LabelledQuestion& question : questions) {
      if (question.grades.empty() == with_answer) continue;
      const std::vector<float> vector = model.encode(question.text);
      BOOKSTORE_ASSIGN_OR_RETURN(const auto books, searcher.by_meaning(vector, {}, 1));
      nearest.push_back(books.empty() ? 0 : books[0].score);
      BOOKSTORE_ASSIGN_OR_RETURN(const auto answers,
                                 searcher.answer(SearchMode::kHybrid, question.text, vector));
      answered += answers.empty() ? 0 : 1;
    }
    if (nearest.empty()) continue;
    std::sort(nearest.begin(), nearest.end());
    const auto quantile = [&](double share) {
      return nearest[static_cast<size_t>(share * static_cast<double>(nearest.size() - 1))];
    };
    const std::string name = with_answer ? "answerable" : "unanswerable";
    rows.push_back(
        {{name},
         {absl::StrFormat("%d of %d", answered, nearest.size())},
         {absl::StrFormat("%.2f  %.2f  %.2f", quantile(0.05), quantile(0.5), quantile(0.95))}});
    report[name] = json::Object{{"queries", nearest.size()},
                                {"with_results", answered},
                                {"nearest_p5", quantile(0.05)},
                                {"nearest_p50", quantile(0.5)},
                                {"nearest_p95", quantile(0.95)}};
  }
  return report;
}

// Measures nDCG@10 and recall@10 of each search mode. Queries of each kind alternate between the
// test split (index 1) and the tuning split (index 0).
absl::Status quality(Searcher& searcher, const embedding::Model& model,
                     const std::vector<LabelledQuestion>& questions,
                     const BenchSearchOptions& options) {
  std::vector<std::vector<terminal::Cell>> rows;
  json::Object report;
  double best_single[2] = {0, 0}, hybrid[2] = {0, 0};
  for (const SearchMode mode : kModes) {
    std::vector<double> ndcgs[2], recalls[2];
    std::map<std::string, std::vector<double>> by_kind;
    std::map<std::string, int> seen;
    for (const LabelledQuestion& question : questions) {
      if (question.grades.empty()) continue;
      BOOKSTORE_ASSIGN_OR_RETURN(const auto answers,
                                 searcher.answer(mode, question.text, model.encode(question.text)));
      const int half = ++seen[question.kind] % 2;
      ndcgs[half].push_back(ndcg(question, answers, kDepth));
      recalls[half].push_back(recall(question, answers, kDepth));
      if (half == 1) by_kind[question.kind].push_back(ndcgs[half].back());
    }
    const std::string name(catalogue::to_string(mode));
    for (const int half : {1, 0}) {
      const Interval n = interval_of(ndcgs[half], options.seed);
      const Interval r = interval_of(recalls[half], options.seed);
      rows.push_back(interval_row(name + (half == 1 ? "" : " (tuning split)"), n, r));
      report[name + (half == 1 ? "" : "_tuning")] = json::Object{{"queries", ndcgs[half].size()},
                                                                 {"ndcg10", interval_json(n)},
                                                                 {"recall10", interval_json(r)}};
      double& best = mode == SearchMode::kHybrid ? hybrid[half] : best_single[half];
      best = std::max(best, n.mean);
    }
    json::Object kinds;
    for (const auto& [kind, values] : by_kind) kinds[kind] = interval_of(values, options.seed).mean;
    report[name + "_ndcg10_by_kind"] = std::move(kinds);
  }
  const double gain = hybrid[1] / std::max(best_single[1], 1e-9) - 1;
  report["hybrid_over_better_single"] = gain;
  std::vector<std::vector<terminal::Cell>> refused;
  BOOKSTORE_ASSIGN_OR_RETURN(report["thresholds"], refusals(searcher, model, questions, refused));
  if (options.as_json) {
    std::puts(json::write(report).c_str());
    return absl::OkStatus();
  }
  terminal::Console console(stdout);
  console.table({"mode", "nDCG@10, 95 % interval", "recall@10"}, rows);
  console.line(absl::StrFormat("nDCG gain of hybrid over the best single mode: %+.1f %%", 100 * gain));
  console.table({"queries", "with results", "top similarity: p5, p50, p95"}, refused);
  return absl::OkStatus();
}

struct Sample {
  std::string question;
  std::vector<float> vector;
};

// Samples `count` queries from the catalogue, alternating between titles and the first words of
// descriptions.
absl::StatusOr<std::vector<Sample>> sample(postgres::Pool& pool, const embedding::Model& model,
                                           size_t count, uint64_t seed) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, pool.query(kSample, {std::to_string(seed), static_cast<int64_t>(count)},
                                  base::Deadline::after(pool.clock(), kQuestionMs)));
  std::vector<Sample> samples;
  for (const postgres::Row& row : rows) {
    std::string question = row.text("title");
    if (samples.size() % 2 == 1) {
      const std::string description = row.text("description");
      question =
          description.substr(0, description.find(' ', std::min<size_t>(60, description.size())));
    }
    samples.push_back({question, model.encode(question)});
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
      pool.query(kPrices, {shares}, base::Deadline::after(pool.clock(), kQuestionMs)));
  const auto prices = postgres::parse_array(rows[0].raw("prices"));
  std::vector<Selectivity> all = {{"unfiltered", {}}};
  for (size_t i = 0; prices && i < prices->size(); ++i)
    all.push_back({absl::StrFormat("price, %g %%", 100 * shares[i]),
                   {.price_minor_max = std::stoll((*prices)[i])}});
  all.push_back({"subject, first editions", {.subject = "first editions"}});
  return all;
}

// Measures the recall@10 of vector search against an exact scan under one filter.
absl::StatusOr<json::Object> measure_recall(Searcher& searcher, const std::vector<Sample>& samples,
                                            const Selectivity& selectivity,
                                            std::vector<terminal::Cell>& row) {
  double total = 0;
  size_t short_answers = 0;
  for (size_t i = 0; i < kRecallQuestions && i < samples.size(); ++i) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto truth, searcher.vectors().exact(samples[i].vector, selectivity.filters, kDepth,
                                                   searcher.deadline()));
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto near, searcher.vectors().nearest(samples[i].vector, selectivity.filters, kDepth,
                                                    searcher.deadline()));
    short_answers += near.size() < truth.size();
    size_t found = 0;
    // A hit that ties with the last exact neighbour counts as correct.
    for (const auto& hit : near)
      found += !truth.empty() && hit.similarity >= truth.back().similarity - kTie;
    total += truth.empty() ? 1 : static_cast<double>(found) / static_cast<double>(truth.size());
  }
  const double mean =
      total / static_cast<double>(std::min(kRecallQuestions, std::max<size_t>(1, samples.size())));
  row = {{selectivity.name}, {absl::StrFormat("%.4f", mean)}, {std::to_string(short_answers)}};
  return json::Object{{"recall10", mean}, {"incomplete_results", short_answers}};
}

// Runs a closed-loop load test: each client sends its next query when the previous one completes.
absl::StatusOr<LatencyHistogram> load(const BenchSearchOptions& options,
                                      const std::function<absl::Status(size_t)>& ask) {
  std::vector<std::vector<int64_t>> taken_us(static_cast<size_t>(options.clients));
  std::vector<absl::Status> failures(taken_us.size());
  std::vector<std::thread> clients;
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(options.seconds);
  for (size_t client = 0; client < taken_us.size(); ++client) {
    clients.emplace_back([&, client] {
      for (size_t i = client * 31; std::chrono::steady_clock::now() < end; ++i) {
        const auto started = std::chrono::steady_clock::now();
        if (absl::Status status = ask(i); !status.ok()) {
          failures[client] = std::move(status);
          return;
        }
        taken_us[client].push_back(std::chrono::duration_cast<std::chrono::microseconds>(
                                       std::chrono::steady_clock::now() - started)
                                       .count());
      }
    });
  }
  for (std::thread& client : clients) client.join();
  LatencyHistogram all;
  for (size_t i = 0; i < taken_us.size(); ++i) {
    BOOKSTORE_RETURN_IF_ERROR(failures[i]);
    for (const int64_t duration_us : taken_us[i]) all.record(duration_us);
  }
  return all;
}

// Implements `--scale`: measures recall per filter selectivity, then latency and throughput.
absl::Status scale(Searcher& searcher, postgres::Pool& pool, const embedding::Model& model,
                   const BenchSearchOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto samples, sample(pool, model, kLoadQuestions, options.seed));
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
  const auto run = [&](const std::string& name,
                       const std::function<absl::Status(const Sample&)>& ask) -> absl::Status {
    const auto one = [&](size_t i) { return ask(samples[i % samples.size()]); };
    for (size_t i = 0; i < samples.size(); ++i) BOOKSTORE_RETURN_IF_ERROR(one(i));  // Warm-up.
    BOOKSTORE_ASSIGN_OR_RETURN(const LatencyHistogram histogram, load(options, one));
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
  BOOKSTORE_RETURN_IF_ERROR(run("semantic, 10 nearest", [&](const Sample& asked) {
    return searcher.by_meaning(asked.vector, {}, kDepth).status();
  }));
  BOOKSTORE_RETURN_IF_ERROR(run("keyword", [&](const Sample& asked) {
    return searcher.answer(SearchMode::kKeyword, asked.question, asked.vector).status();
  }));
  BOOKSTORE_RETURN_IF_ERROR(run("hybrid, 50 of each", [&](const Sample& asked) {
    return searcher.answer(SearchMode::kHybrid, asked.question, asked.vector).status();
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
  postgres::Pool words(postgres::pool_for_searches(platform.database), clock);
  postgres::Pool pool(postgres::pool_for_searches(platform.database), clock);
  Searcher searcher(words, pool, model.revision());
  const suggestions::VectorIndex index(platform.database, model.revision(), clock);
  BOOKSTORE_ASSIGN_OR_RETURN(const bool usable, index.usable());
  searcher.vectors().set_indexed(usable);
  if (options.scale) return scale(searcher, pool, model, options);
  if (options.crossover) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto samples,
                               sample(pool, model, kRecallQuestions, options.seed));
    std::vector<std::vector<float>> questions;
    for (const Sample& asked : samples) questions.push_back(asked.vector);
    return bench_crossover(pool, platform.database, model.revision(), questions, options.as_json);
  }
  const auto file = options.questions.empty()
                        ? platform::project_root() / "bench/search/queries.tsv"
                        : options.questions;
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, base::read_file(file));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto questions, read_questions(text));
  return quality(searcher, model, questions, options);
}

}  // namespace

int bench_search(const BenchSearchOptions& options) {
  const absl::Status status = run_bench(options);
  return status.ok() ? 0 : terminal::fail(status);
}

}  // namespace bookstore::bench
