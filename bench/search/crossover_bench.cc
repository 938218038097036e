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

using suggestions::Near;

constexpr int64_t kSteps[] = {1'000, 2'000, 3'500, 5'000, 10'000, 20'000};
constexpr base::DurationMs kStepMs = 120'000;
constexpr size_t kNearest = 10;
constexpr double kTie = 1e-6;

constexpr postgres::Statement kCopy{
    "INSERT INTO suggestions.book_embedding "
    " (book_id, model_revision, book_revision, text_hash, embedding) "
    "SELECT book_id, $2, book_revision, text_hash, embedding FROM suggestions.book_embedding "
    "WHERE model_revision = $1 ORDER BY md5(book_id) LIMIT $3"};
constexpr postgres::Statement kRemove{
    "DELETE FROM suggestions.book_embedding WHERE model_revision = $1"};

// A subset of the vectors, copied to a temporary model revision and indexed. The destructor deletes
// the copies and the index.
class Copy {
 public:
  Copy(postgres::Pool& pool, const std::string& conninfo, int64_t vectors)
      : pool_(pool),
        revision_("crossover." + std::to_string(vectors)),
        index_(conninfo, revision_, pool.clock()) {}
  ~Copy() { remove().IgnoreError(); }

  const std::string& revision() const { return revision_; }
  absl::Status make(const std::string& from, int64_t vectors) {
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
  base::Deadline deadline() const { return base::Deadline::after(pool_.clock(), kStepMs); }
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

struct Answers {
  std::vector<std::vector<Near>> near;
  double p50_ms = 0;
};

using Ask = std::function<absl::StatusOr<std::vector<Near>>(const std::vector<float>&)>;

// Runs all queries twice and measures only the second pass; the first warms the caches.
absl::StatusOr<Answers> ask_all(const std::vector<std::vector<float>>& questions, const Ask& ask) {
  Answers answers;
  std::vector<double> taken_ms;
  for (const bool counts : {false, true}) {
    for (const auto& question : questions) {
      const auto started = std::chrono::steady_clock::now();
      BOOKSTORE_ASSIGN_OR_RETURN(auto near, ask(question));
      const std::chrono::duration<double, std::milli> taken =
          std::chrono::steady_clock::now() - started;
      if (!counts) continue;
      taken_ms.push_back(taken.count());
      answers.near.push_back(std::move(near));
    }
  }
  std::sort(taken_ms.begin(), taken_ms.end());
  answers.p50_ms = taken_ms[taken_ms.size() / 2];
  return answers;
}

// Returns the recall of `approximate` against `exact`. A hit that ties with the last exact
// neighbour counts as correct.
double recall(const Answers& found, const Answers& exact) {
  size_t right = 0, all = 0;
  for (size_t i = 0; i < exact.near.size(); ++i) {
    all += exact.near[i].size();
    for (const Near& hit : found.near[i])
      right += hit.similarity >= exact.near[i].back().similarity - kTie;
  }
  return static_cast<double>(right) / static_cast<double>(std::max<size_t>(1, all));
}

}  // namespace

absl::Status bench_crossover(postgres::Pool& pool, const std::string& conninfo,
                             const std::string& revision,
                             const std::vector<std::vector<float>>& questions, bool as_json) {
  std::vector<std::vector<terminal::Cell>> rows;
  json::Array report;
  for (const int64_t vectors : kSteps) {
    Copy copy(pool, conninfo, vectors);
    BOOKSTORE_RETURN_IF_ERROR(copy.make(revision, vectors));
    suggestions::VectorSearch search(pool, copy.revision());
    const auto deadline = [&] { return base::Deadline::after(pool.clock(), kStepMs); };
    BOOKSTORE_ASSIGN_OR_RETURN(const Answers exact, ask_all(questions, [&](const auto& question) {
                                 return search.exact(question, {}, kNearest, deadline());
                               }));
    search.set_indexed(true);
    BOOKSTORE_ASSIGN_OR_RETURN(const Answers indexed, ask_all(questions, [&](const auto& question) {
                                 return search.nearest(question, {}, kNearest, deadline());
                               }));
    const double found = recall(indexed, exact);
    rows.push_back({{std::to_string(vectors)},
                    {absl::StrFormat("%.2f ms", exact.p50_ms)},
                    {absl::StrFormat("%.2f ms", indexed.p50_ms)},
                    {absl::StrFormat("%.4f", found)}});
    report.push_back(json::Object{{"vectors", vectors},
                                  {"exact_p50_ms", exact.p50_ms},
                                  {"index_p50_ms", indexed.p50_ms},
                                  {"index_recall10", found}});
  }
  if (as_json) {
    std::puts(json::write(json::Object{{"crossover", std::move(report)}}).c_str());
    return absl::OkStatus();
  }
  terminal::Console(stdout).table({"vectors", "exact scan", "index", "index recall@10"}, rows);
  return absl::OkStatus();
}

}  // namespace bookstore::bench
