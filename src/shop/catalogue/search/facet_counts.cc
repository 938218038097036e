#include "catalogue/search/facet_counts.h"

#include <cmath>
#include <functional>
#include <limits>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "catalogue/search/filter_sql.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {
namespace {

constexpr base::DurationMs kFreshMs = 10'000;
constexpr base::DurationMs kForegroundTimeoutMs = 300;  // A page can be served without counts.
constexpr base::DurationMs kBackgroundTimeoutMs = 20'000;
constexpr int kPausePerRefreshTime = 10;  // Background counting uses under a tenth of a core.

// A table is sampled from kSampledTableBytesMin, which is about 8,000 books with descriptions.
constexpr double kSampleBytes = 4 << 20, kSampledTableBytesMin = 16 << 20;
constexpr postgres::Statement kTableBytes{"SELECT pg_relation_size('catalogue.book') AS bytes"};

// Counts the values of all facets in one scan of the books that `selection` leaves. With $1, the
// offers of a work count once. $2: the filters require availability. The price limits are the same
// for every currency.
FilteredStatement tally_statement(const char* selection, int first_parameter) {
  const std::string sql = absl::StrCat(R"(
    WITH found AS MATERIALIZED (
      SELECT CASE WHEN $1::boolean THEN work_id END AS work, language, subjects, binding,
        CASE condition WHEN 'new' THEN 'new' ELSE 'used' END AS condition, price_minor,
        $2::boolean OR AVAILABLE AS available
      FROM catalogue.book b )",
                                       selection, R"( FILTERS),
    by_work (facet, value, work, offers) AS (
      SELECT 'total', '', work, count(*) FROM found GROUP BY work UNION ALL
      SELECT 'in_stock', '', work, count(*) FROM found WHERE available GROUP BY work UNION ALL
      SELECT 'language', language, work, count(*) FROM found GROUP BY 2, 3 UNION ALL
      SELECT 'subject', unnest(subjects), work, count(*) FROM found GROUP BY 2, 3 UNION ALL
      SELECT 'binding', binding, work, count(*) FROM found GROUP BY 2, 3 UNION ALL
      SELECT 'condition', condition, work, count(*) FROM found GROUP BY 2, 3 UNION ALL
      SELECT 'price', step::text, work, count(*)
      FROM found JOIN (VALUES (1000), (1500), (2500)) steps (step) ON price_minor <= step
      GROUP BY step, work),
    counted AS (
      SELECT facet, value, sum(CASE WHEN work IS NULL THEN offers ELSE 1 END) AS books
      FROM by_work WHERE value IS NOT NULL GROUP BY facet, value)
    SELECT * FROM (
      SELECT *, row_number() OVER (PARTITION BY facet ORDER BY books DESC, value) AS place
      FROM counted) ranked
    WHERE place <= )",
                                       FacetCounter::kValuesMax, " ORDER BY place");
  return {sql, "b", first_parameter};
}

// Multiplies the counts by `scale`.
absl::StatusOr<FacetCounts> read_tally(const absl::StatusOr<postgres::Result>& rows,
                                       double scale = 1) {
  BOOKSTORE_RETURN_IF_ERROR(rows.status());
  FacetCounts counts{.prices = {{1'000, 0}, {1'500, 0}, {2'500, 0}}, .approximate = scale > 1};
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(*rows, [&](const postgres::Row& row) {
    const std::string facet = row.text("facet"), value = row.text("value");
    const int64_t books = std::llround(row.real("books") * scale);
    if (facet == "total") counts.total = books;
    if (facet == "in_stock") counts.in_stock = books;
    if (facet == "language") counts.languages.emplace_back(value, books);
    if (facet == "subject") counts.subjects.emplace_back(value, books);
    if (facet == "binding" && !value.empty()) counts.bindings.emplace_back(value, books);
    if (facet == "condition") counts.conditions.emplace_back(value, books);
    for (auto& [limit, count] : counts.prices)
      if (facet == "price" && value == std::to_string(limit)) count = books;
  }));
  return counts;
}

absl::StatusOr<FacetCounts> exact_tally(postgres::Pool& pool, const Filters& filters,
                                        base::Deadline deadline) {
  static const FilteredStatement statement = tally_statement("WHERE true", 3);
  return read_tally(
      statement.run_with_custom_plan(pool, filters, {filters.by_work, filters.in_stock}, deadline));
}

// Reads a sample of fixed size, and all matching books only if the sample shows that they are few.
absl::StatusOr<FacetCounts> bounded_tally(postgres::Pool& pool, const Filters& filters,
                                          base::Deadline deadline) {
  static const FilteredStatement sample =
      tally_statement("TABLESAMPLE SYSTEM ($3::float8) REPEATABLE (1) WHERE true", 4);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto bytes,
                             postgres::one<double>(pool.query(kTableBytes, {}, deadline)));
  if (bytes >= kSampledTableBytesMin) {
    const double scale = bytes / kSampleBytes;
    auto estimate =
        read_tally(sample.run_with_custom_plan(
                       pool, filters, {filters.by_work, filters.in_stock, 100 / scale}, deadline),
                   scale);
    if (!estimate.ok() || estimate->total > FacetCounter::kExactMax) return estimate;
  }
  return exact_tally(pool, filters, deadline);
}

// A tally applies all its filters, but each facet must be counted without its own.
absl::StatusOr<FacetCounts> combine_tallies(
    const Filters& filters,
    const std::function<absl::StatusOr<FacetCounts>(const Filters&)>& tally) {
  BOOKSTORE_ASSIGN_OR_RETURN(FacetCounts counts, tally(filters));
  const auto recount = [&](auto filter, auto facet) -> absl::Status {
    if (!(filters.*filter)) return absl::OkStatus();
    Filters others = filters;
    (others.*filter).reset();
    BOOKSTORE_ASSIGN_OR_RETURN(const FacetCounts wider, tally(others));
    counts.*facet = wider.*facet;
    counts.approximate |= wider.approximate;
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(recount(&Filters::language, &FacetCounts::languages));
  BOOKSTORE_RETURN_IF_ERROR(recount(&Filters::subject, &FacetCounts::subjects));
  BOOKSTORE_RETURN_IF_ERROR(recount(&Filters::price_minor_max, &FacetCounts::prices));
  BOOKSTORE_RETURN_IF_ERROR(recount(&Filters::binding, &FacetCounts::bindings));
  BOOKSTORE_RETURN_IF_ERROR(recount(&Filters::condition, &FacetCounts::conditions));
  return counts;
}

}  // namespace

absl::StatusOr<FacetCounts> FacetCounter::count(const Filters& filters, base::Deadline deadline) {
  deadline = deadline.at_most(pool_.clock(), kForegroundTimeoutMs);
  return combine_tallies(filters,
                         [&](const Filters& some) { return cached_tally(some, deadline); });
}

absl::StatusOr<FacetCounts> FacetCounter::cached_tally(const Filters& filters,
                                                       base::Deadline deadline) {
  const base::SteadyMs now_ms = pool_.clock().steady_ms();
  if (auto cached = cache_.find(request_key({.filters = filters}), now_ms)) {
    const bool is_fresh = now_ms - cached->counted_at_ms < kFreshMs;
    if (cached->is_costly && (!is_fresh || cached->counts.approximate))
      refresh_in_background(filters);
    if (cached->is_costly || is_fresh) return std::move(cached->counts);
  }
  auto counts = bounded_tally(pool_, filters, deadline);
  if (counts.ok())
    cache(filters, *counts, counts->approximate);
  else
    refresh_in_background(filters);
  return counts;
}

void FacetCounter::cache(const Filters& filters, const FacetCounts& counts, bool is_costly) {
  const base::SteadyMs now_ms = pool_.clock().steady_ms();
  // If the cache is full, the next request counts again.
  static_cast<void>(
      cache_.put(request_key({.filters = filters}), {counts, now_ms, is_costly}, now_ms));
}

void FacetCounter::refresh_in_background(const Filters& filters) {
  const base::SteadyMs started_ms = pool_.clock().steady_ms();
  base::SteadyMs due_ms = next_refresh_ms_;
  if (started_ms < due_ms ||
      !next_refresh_ms_.compare_exchange_strong(due_ms, std::numeric_limits<base::SteadyMs>::max()))
    return;
  const bool submitted = threads_.try_submit([self = shared_from_this(), filters, started_ms] {
    const base::Clock& clock = self->pool_.clock();
    const auto counts =
        exact_tally(self->pool_, filters, base::Deadline::after(clock, kBackgroundTimeoutMs));
    if (counts.ok()) self->cache(filters, *counts, counts->total > kExactMax);
    self->next_refresh_ms_ =
        clock.steady_ms() + kPausePerRefreshTime * (clock.steady_ms() - started_ms);
  });
  if (!submitted) next_refresh_ms_ = due_ms;
}

absl::StatusOr<FacetCounts> FacetCounter::count_among(const std::vector<std::string>& book_ids,
                                                      const Filters& filters,
                                                      base::Deadline deadline) {
  static const FilteredStatement statement =
      tally_statement("WHERE b.book_id = ANY($3::text[])", 4);
  return combine_tallies(filters, [&](const Filters& some) {
    return read_tally(statement.run_with_custom_plan(
        pool_, some, {some.by_work, some.in_stock, book_ids}, deadline));
  });
}

}  // namespace bookstore::catalogue
