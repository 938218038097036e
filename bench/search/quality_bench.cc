#include "bench/search/quality_bench.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <set>

#include "absl/strings/str_format.h"
#include "base/file.h"
#include "base/status.h"
#include "bench/search/interval_json.h"
#include "json/json.h"
#include "learning/chart.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

constexpr size_t kDepth = 10;
constexpr size_t kResamples = 2'000;
constexpr int kTriesMax = 3;

struct Method {
  const char* key;  // In JSON.
  const char* label;
};
// The last one needs the multilingual model.
constexpr Method kMethods[] = {{"hybrid", "shop"},
                               {"keywords", "keywords alone"},
                               {"default_model", "default model alone"},
                               {"multilingual_model", "multilingual model alone"}};
constexpr size_t kShop = 0;

// What one method returned for one query.
struct Outcome {
  std::vector<std::string> books;
  std::optional<double> top_similarity = std::nullopt;  // Only for a model alone.
};
using Outcomes = std::vector<Outcome>;  // In the order of kMethods.

// A model alone returns its nearest books, without thresholds.
Outcome nearest_books(const catalogue::ModelHits& model) {
  Outcome outcome{.top_similarity = model.hits.empty() ? 0 : model.hits[0].score};
  for (const catalogue::ScoredBook& hit : model.hits) outcome.books.push_back(hit.id);
  return outcome;
}

// A degraded response is repeated, because a busy host can delay a single semantic search.
absl::StatusOr<Outcome> shop_results(ShopSearch& shop, const std::string& query,
                                     catalogue::SearchMode mode) {
  for (int tries = 0; tries < kTriesMax; ++tries) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto result, shop.search(query, mode));
    if (!result.degraded) return Outcome{std::move(result.books)};
  }
  return absl::UnavailableError(
      "the shop's semantic search is degraded; './bookstore status' shows the reason");
}

absl::StatusOr<Outcomes> run_methods(Searcher& searcher, ShopSearch& shop,
                                     const std::string& query) {
  Outcomes outcomes;
  for (const auto mode : {catalogue::SearchMode::kHybrid, catalogue::SearchMode::kKeyword}) {
    BOOKSTORE_ASSIGN_OR_RETURN(outcomes.emplace_back(), shop_results(shop, query, mode));
  }
  for (auto* const model : {&searcher.default_model(), searcher.multilingual_model()}) {
    if (model == nullptr) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto hits,
                               searcher.semantic_hits(*model, model->encode_query(query)));
    outcomes.push_back(nearest_books(hits));
  }
  return outcomes;
}

// The results of all methods for the queries of one file, which must not be empty.
class FileReport {
 public:
  FileReport(const QueryFile& file, std::vector<Outcomes> outcomes, uint64_t seed)
      : file_(file),
        groups_(group_queries(file.queries)),
        outcomes_(std::move(outcomes)),
        seed_(seed) {}

  json::Object to_json() const {
    json::Object groups;
    for (const QueryGroup& group : groups_) {
      json::Object ndcgs, recalls;
      for (size_t method = 0; method < method_count(); ++method) {
        ndcgs[kMethods[method].key] = interval_json(mean(ndcg, group, method));
        recalls[kMethods[method].key] = interval_json(mean(recall, group, method));
      }
      groups[group.name] =
          json::Object{{"queries", group.members.size()}, {"ndcg10", ndcgs}, {"recall10", recalls}};
    }
    json::Object report{{"file", file_.path.string()}, {"groups", groups}};
    for (const bool answerable : {true, false}) {
      json::Object with_results, similarities;
      for (size_t method = 0; method < method_count(); ++method) {
        const Reach reach = reach_of(answerable, method);
        with_results[kMethods[method].key] = reach.with_results;
        if (reach.quantiles)
          similarities[kMethods[method].key] =
              json::Array(reach.quantiles->begin(), reach.quantiles->end());
      }
      report[answerable ? "answerable" : "unanswerable"] =
          json::Object{{"queries", reach_of(answerable, 0).queries},
                       {"with_results", with_results},
                       {"top_similarity_p5_p50_p95", similarities}};
    }
    return report;
  }

  void print(terminal::Console& console) const {
    console.line(file_.path.string());
    std::vector<std::string> header = {"nDCG@10", "queries"};
    for (size_t method = 0; method < method_count(); ++method)
      header.push_back(kMethods[method].label);
    header.push_back("shop, 95 % interval");
    std::vector<std::vector<terminal::Cell>> rows;
    for (const QueryGroup& group : groups_) {
      rows.push_back({{group.name}, {std::to_string(group.members.size())}});
      for (size_t method = 0; method < method_count(); ++method)
        rows.back().push_back({absl::StrFormat("%.3f", mean(ndcg, group, method).mean)});
      const learning::Interval shop = mean(ndcg, group, kShop);
      rows.back().push_back({absl::StrFormat("%.2f-%.2f", shop.low, shop.high)});
    }
    if (!rows.empty()) {
      console.table(header, rows);
      console.line("The test half is every other query of each kind, starting with the first.");
    }
    console.line("");
    console.table({"queries with results", "answerable", "top similarity p5, p50, p95",
                   "unanswerable", "top similarity p5, p50, p95"},
                  reach_rows());
    console.line("");
  }

  // Adds the foreign queries if there are any, and otherwise all queries.
  void add_to(learning::BarChart& chart) const {
    if (groups_.empty()) return;
    const auto foreign = std::ranges::find(groups_, kForeignGroup, &QueryGroup::name);
    const QueryGroup& group = foreign == groups_.end() ? groups_.front() : *foreign;
    chart.groups.push_back(
        {absl::StrFormat("%s: %d %squeries", file_.path.filename().string(), group.members.size(),
                         foreign == groups_.end() ? "" : "foreign "),
         {}});
    for (size_t method = 0; method < method_count(); ++method) {
      chart.groups.back().bars.push_back(
          {kMethods[method].label, mean(ndcg, group, method).mean, method == kShop});
    }
  }

 private:
  // How many of the queries with or without a relevant book return something. A model's similarity
  // thresholds are chosen from the quantiles of its top similarity.
  struct Reach {
    size_t queries = 0, with_results = 0;
    std::optional<std::array<double, 3>> quantiles;
  };

  size_t method_count() const { return outcomes_.front().size(); }

  learning::Interval mean(decltype(ndcg)& metric, const QueryGroup& group, size_t method) const {
    std::vector<double> values;
    values.reserve(group.members.size());
    for (const size_t query : group.members)
      values.push_back(metric(file_.queries[query], outcomes_[query][method].books, kDepth));
    return learning::bootstrap_mean(values, kResamples, seed_);
  }

  Reach reach_of(bool answerable, size_t method) const {
    Reach reach;
    std::vector<double> top;
    for (size_t query = 0; query < outcomes_.size(); ++query) {
      if (file_.queries[query].grades.empty() == answerable) continue;
      const Outcome& outcome = outcomes_[query][method];
      ++reach.queries;
      reach.with_results += outcome.books.empty() ? 0 : 1;
      if (outcome.top_similarity) top.push_back(*outcome.top_similarity);
    }
    std::ranges::sort(top);
    const auto percentile = [&](size_t percent) { return top[(top.size() - 1) * percent / 100]; };
    if (!top.empty()) reach.quantiles = {{percentile(5), percentile(50), percentile(95)}};
    return reach;
  }

  std::vector<std::vector<terminal::Cell>> reach_rows() const {
    std::vector<std::vector<terminal::Cell>> rows;
    for (size_t method = 0; method < method_count(); ++method) {
      rows.push_back({{kMethods[method].label}});
      for (const bool answerable : {true, false}) {
        const auto [queries, with_results, top] = reach_of(answerable, method);
        rows.back().push_back({absl::StrFormat("%d of %d", with_results, queries)});
        rows.back().push_back(
            {top ? absl::StrFormat("%.2f  %.2f  %.2f", (*top)[0], (*top)[1], (*top)[2]) : ""});
      }
    }
    return rows;
  }

  const QueryFile& file_;
  const std::vector<QueryGroup> groups_;
  const std::vector<Outcomes> outcomes_;  // Parallel to the queries.
  const uint64_t seed_;
};

absl::Status check_books_exist(Searcher& searcher, const QueryFile& file) {
  static constexpr postgres::Statement kExistingBooks{
      "SELECT book_id FROM catalogue.published_books WHERE book_id = ANY($1)"};
  std::vector<std::string> graded;
  for (const LabelledQuery& query : file.queries)
    for (const auto& [book, grade] : query.grades) graded.push_back(book);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             searcher.pool().query(kExistingBooks, {graded}, searcher.deadline()));
  std::set<std::string> existing;
  for (const postgres::Row& row : rows.rows_or_die()) existing.insert(row.text("book_id"));
  const absl::Status status = check_graded_books(file.queries, existing);
  return status.ok() ? status : base::annotate(status, file.path.string());
}

absl::StatusOr<std::vector<Outcomes>> run_queries(Searcher& searcher, ShopSearch& shop,
                                                  const QueryFile& file) {
  terminal::Console console(stderr);
  const base::Clock& clock = searcher.pool().clock();
  const base::SteadyMs started_ms = clock.steady_ms();
  std::vector<Outcomes> outcomes;
  for (const LabelledQuery& query : file.queries) {
    BOOKSTORE_ASSIGN_OR_RETURN(outcomes.emplace_back(), run_methods(searcher, shop, query.text));
    console.progress(
        {"queries", outcomes.size(), file.queries.size(), clock.steady_ms() - started_ms});
  }
  console.end_progress();
  return outcomes;
}

}  // namespace

absl::Status bench_quality(Searcher& searcher, ShopSearch& shop,
                           const std::vector<QueryFile>& files, const BenchSearchOptions& options) {
  for (const QueryFile& file : files) BOOKSTORE_RETURN_IF_ERROR(check_books_exist(searcher, file));
  terminal::Console console(stdout);
  learning::BarChart chart{.title = "Search quality (nDCG@10)"};
  json::Array reports;
  for (const QueryFile& file : files) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto outcomes, run_queries(searcher, shop, file));
    const FileReport report(file, std::move(outcomes), options.seed);
    report.add_to(chart);
    if (options.as_json)
      reports.push_back(report.to_json());
    else
      report.print(console);
  }
  if (options.as_json) std::puts(json::write(json::Object{{"files", reports}}).c_str());
  if (options.plot.empty()) return absl::OkStatus();
  return base::write_file(options.plot, learning::to_svg(chart));
}

}  // namespace bookstore::bench
