#include "bench/search/crossover_bench.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <functional>

#include "absl/strings/str_format.h"
#include "base/status.h"
#include "json/json.h"
#include "suggestions/vectors/vector_index.h"
#include "suggestions/vectors/vector_search.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

using suggestions::Neighbour;

constexpr int64_t kVectorCounts[] = {1'000, 2'000, 3'500, 5'000, 10'000, 20'000};
constexpr base::DurationMs kStatementTimeoutMs = 120'000;
constexpr size_t kNeighbourCount = 10;
constexpr double kTieTolerance = 1e-6;

constexpr postgres::Statement kCopy{
    "INSERT INTO suggestions.book_embedding "
    " (book_id, model_revision, book_revision, text_hash, embedding) "
    "SELECT book_id, $2, book_revision, text_hash, embedding FROM suggestions.book_embedding "
    "WHERE model_revision = $1 ORDER BY md5(book_id) LIMIT $3"};
constexpr postgres::Statement kRemove{
    "DELETE FROM suggestions.book_embedding WHERE model_revision = $1"};

// A subset of the vectors, copied to a temporary model revision and indexed. The destructor deletes
// the copies and the index.
class VectorSubset {
 public:
  VectorSubset(postgres::Pool& pool, const std::string& conninfo, int64_t vectors)
      : pool_(pool),
        revision_("crossover." + std::to_string(vectors)),
        index_(conninfo, revision_, pool.clock()) {}
  ~VectorSubset() { remove().IgnoreError(); }

  const std::string& revision() const { return revision_; }
  absl::Status create(const std::string& from, int64_t vectors) {
    BOOKSTORE_RETURN_IF_ERROR(remove());  // Cleans up after an interrupted run.
    BOOKSTORE_ASSIGN_OR_RETURN(const auto copied,
                               pool_.query(kCopy, {from, revision_, vectors}, deadline()));
    if (copied.affected() < vectors)
      return absl::FailedPreconditionError("the catalogue has fewer than " +
                                           std::to_string(vectors) + " vectors");
    BOOKSTORE_RETURN_IF_ERROR(index_.build(static_cast<uint64_t>(vectors), /*workers=*/0));
    return run("ANALYZE suggestions.book_embedding");
  }

 private:
  base::Deadline deadline() const {
    return base::Deadline::after(pool_.clock(), kStatementTimeoutMs);
  }
  absl::Status run(const std::string& sql) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline()));
    return lease->run(sql, deadline());
  }
  absl::Status remove() {
    BOOKSTORE_RETURN_IF_ERROR(run("DROP INDEX IF EXISTS suggestions." + index_.name()));
    return pool_.query(kRemove, {revision_}, deadline()).status();
  }

  postgres::Pool& pool_;
  const std::string revision_;
  const suggestions::VectorIndex index_;
};

struct QueryResults {
  std::vector<std::vector<Neighbour>> neighbours;
  double p50_ms = 0;
};

using SearchFunction =
    std::function<absl::StatusOr<std::vector<Neighbour>>(const std::vector<float>&)>;

// Runs all queries twice and measures only the second pass; the first warms the caches.
absl::StatusOr<QueryResults> run_queries(const std::vector<std::vector<float>>& queries,
                                         const SearchFunction& run_query) {
  QueryResults results;
  std::vector<double> latencies_ms;
  for (const bool measured : {false, true}) {
    for (const auto& query : queries) {
      const auto started = std::chrono::steady_clock::now();
      BOOKSTORE_ASSIGN_OR_RETURN(auto neighbours, run_query(query));
      const std::chrono::duration<double, std::milli> latency =
          std::chrono::steady_clock::now() - started;
      if (!measured) continue;
      latencies_ms.push_back(latency.count());
      results.neighbours.push_back(std::move(neighbours));
    }
  }
  std::sort(latencies_ms.begin(), latencies_ms.end());
  results.p50_ms = latencies_ms[latencies_ms.size() / 2];
  return results;
}

// Returns the recall of `approximate` against `exact`. A hit that ties with the last exact
// neighbour counts as correct.
double recall(const QueryResults& approximate, const QueryResults& exact) {
  size_t correct = 0, total = 0;
  for (size_t i = 0; i < exact.neighbours.size(); ++i) {
    total += exact.neighbours[i].size();
    for (const Neighbour& hit : approximate.neighbours[i])
      correct += hit.similarity >= exact.neighbours[i].back().similarity - kTieTolerance;
  }
  return static_cast<double>(correct) / static_cast<double>(std::max<size_t>(1, total));
}

}  // namespace

absl::Status bench_crossover(postgres::Pool& pool, const std::string& conninfo,
                             const std::string& revision,
                             const std::vector<std::vector<float>>& queries, bool as_json) {
  std::vector<std::vector<terminal::Cell>> rows;
  json::Array report;
  for (const int64_t vectors : kVectorCounts) {
    VectorSubset subset(pool, conninfo, vectors);
    BOOKSTORE_RETURN_IF_ERROR(subset.create(revision, vectors));
    suggestions::VectorSearch search(pool, subset.revision());
    const auto deadline = [&] { return base::Deadline::after(pool.clock(), kStatementTimeoutMs); };
    BOOKSTORE_ASSIGN_OR_RETURN(const QueryResults exact,
                               run_queries(queries, [&](const auto& query) {
                                 return search.exact(query, {}, kNeighbourCount, deadline());
                               }));
    search.set_indexed(true);
    BOOKSTORE_ASSIGN_OR_RETURN(const QueryResults indexed,
                               run_queries(queries, [&](const auto& query) {
                                 return search.nearest(query, {}, kNeighbourCount, deadline());
                               }));
    const double approximate = recall(indexed, exact);
    rows.push_back({{std::to_string(vectors)},
                    {absl::StrFormat("%.2f ms", exact.p50_ms)},
                    {absl::StrFormat("%.2f ms", indexed.p50_ms)},
                    {absl::StrFormat("%.4f", approximate)}});
    report.push_back(json::Object{{"vectors", vectors},
                                  {"exact_p50_ms", exact.p50_ms},
                                  {"index_p50_ms", indexed.p50_ms},
                                  {"index_recall10", approximate}});
  }
  if (as_json) {
    std::puts(json::write(json::Object{{"crossover", std::move(report)}}).c_str());
    return absl::OkStatus();
  }
  terminal::Console(stdout).table({"vectors", "exact scan", "index", "index recall@10"}, rows);
  return absl::OkStatus();
}

}  // namespace bookstore::bench
