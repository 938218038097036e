#include "catalogue/search/facet_counts.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/status.h"
#include "catalogue/book_names.h"
#include "catalogue/search/filter_sql.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {
namespace {

// Upper bounds of the price facet in minor units. They are the same for every currency.
constexpr std::array<int64_t, 3> kPriceSteps = {1'000, 1'500, 2'500};

constexpr base::DurationMs kFreshMs = 10'000;
constexpr base::DurationMs kForegroundTimeoutMs =
    300;  // Short because a page can be served without counts.
constexpr base::DurationMs kBackgroundTimeoutMs = 20'000;

// One statement per facet. `condition` restricts the books; filter parameters start at $`first`.
struct CountStatements {
  CountStatements(const std::string& condition, int first)
      : total("SELECT count(*) AS books FROM catalogue.book b WHERE " + condition + " FILTERS", "b",
              first),
        languages("SELECT b.language AS value, count(*) AS books FROM catalogue.book b WHERE " +
                      condition + " FILTERS GROUP BY value" + order_by_count(),
                  "b", first),
        subjects(
            "SELECT subject AS value, count(*) AS books FROM catalogue.book b, "
            "unnest(b.subjects) subject WHERE " +
                condition + " FILTERS GROUP BY value" + order_by_count(),
            "b", first),
        prices(
            "SELECT " + price_columns() + " FROM catalogue.book b WHERE " + condition + " FILTERS",
            "b", first),
        forms("SELECT b.binding, b.condition, count(*) AS books FROM catalogue.book b WHERE " +
                  condition + " FILTERS GROUP BY b.binding, b.condition",
              "b", first) {}

  FilteredStatement total, languages, subjects, prices, forms;

 private:
  static std::string order_by_count() {
    return absl::StrCat(" ORDER BY books DESC, value LIMIT ", FacetCounter::kValuesMax);
  }
  static std::string price_columns() {
    std::string columns;
    for (const int64_t step : kPriceSteps) {
      absl::StrAppend(&columns, columns.empty() ? "" : ", ",
                      "count(*) FILTER (WHERE b.price_minor <= ", step, ") AS up_to_", step);
    }
    return columns;
  }
};

// Returns a copy of `filters` modified by `modify`. Each facet is counted without its own filter.
Filters modified(Filters filters, const std::function<void(Filters&)>& modify) {
  modify(filters);
  return filters;
}

FacetCounts::CountsByValue<std::string> by_descending_count(
    const std::map<std::string, int64_t>& counts) {
  FacetCounts::CountsByValue<std::string> sorted(counts.begin(), counts.end());
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  return sorted;
}

// Derives the total and two facets from one scan. `rows` are the counts by binding and condition,
// without the filters on those two.
absl::Status count_forms(const postgres::Result& rows, const Filters& filters,
                         FacetCounts& counts) {
  std::map<std::string, int64_t> bindings, conditions;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    const std::string binding = row.text("binding"), grade = row.text("condition");
    const std::string condition = grade == "new" ? "new" : "used";
    const bool has_binding = !filters.binding || name_of(*filters.binding) == binding;
    const bool has_condition = !filters.condition || name_of(*filters.condition) == grade ||
                               name_of(*filters.condition) == condition;
    const int64_t books = row.int64("books");
    if (has_condition && !binding.empty()) bindings[binding] += books;
    if (has_binding) conditions[condition] += books;
    if (has_binding && has_condition) counts.total += books;
  }));
  counts.bindings = by_descending_count(bindings);
  counts.conditions = by_descending_count(conditions);
  return absl::OkStatus();
}

absl::StatusOr<FacetCounts> count_with(postgres::Pool& pool, const CountStatements& statements,
                                       const std::vector<postgres::Param>& leading_params,
                                       const Filters& filters, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  const auto add = [&](const FilteredStatement& statement, const Filters& set) {
    std::vector<postgres::Param> params = leading_params;
    FilteredStatement::add_params(set, params);
    return batch.add(statement(set), std::move(params));
  };
  const size_t forms = add(statements.forms, modified(filters, [](Filters& set) {
                             set.binding.reset();
                             set.condition.reset();
                           }));
  const size_t languages =
      add(statements.languages, modified(filters, [](Filters& set) { set.language.reset(); }));
  const size_t subjects =
      add(statements.subjects, modified(filters, [](Filters& set) { set.subject.reset(); }));
  const size_t prices =
      add(statements.prices, modified(filters, [](Filters& set) { set.price_minor_max.reset(); }));
  const size_t in_stock =
      add(statements.total, modified(filters, [](Filters& set) { set.in_stock = true; }));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  FacetCounts counts;
  BOOKSTORE_RETURN_IF_ERROR(count_forms(results[forms], filters, counts));
  BOOKSTORE_ASSIGN_OR_RETURN(counts.in_stock, postgres::one<int64_t>(results[in_stock]));
  const auto value_count =
      +[](const postgres::Row& row) { return std::pair(row.text("value"), row.int64("books")); };
  counts.languages = postgres::undamaged(results[languages], value_count);
  counts.subjects = postgres::undamaged(results[subjects], value_count);
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_one(results[prices], [&](const postgres::Row& row) {
    for (const int64_t step : kPriceSteps)
      counts.prices.emplace_back(step, row.int64(absl::StrCat("up_to_", step)));
  }));
  return counts;
}

std::string cache_key(const Filters& filters) {
  base::ByteWriter key;
  for (const auto* text : {&filters.language, &filters.subject, &filters.author, &filters.publisher,
                           &filters.series}) {
    key.u8(text->has_value());
    key.string(text->value_or(""));
  }
  key.u64(static_cast<uint64_t>(filters.price_minor_max.value_or(-1)));
  key.u8(filters.in_stock);
  key.string(filters.binding ? name_of(*filters.binding) : "");
  key.string(filters.condition ? name_of(*filters.condition) : "");
  key.string(filters.availability ? name_of(*filters.availability) : "");
  return key.take();
}

}  // namespace

absl::StatusOr<FacetCounts> FacetCounter::count(const Filters& filters, base::Deadline deadline) {
  const base::SteadyMs now_ms = pool_.clock().steady_ms();
  if (auto cached = cache_.find(cache_key(filters), now_ms)) {
    if (now_ms - cached->counted_at_ms >= kFreshMs) refresh_in_background(filters);
    return std::move(cached->counts);
  }
  auto counts = count_and_cache(filters, deadline.at_most(pool_.clock(), kForegroundTimeoutMs));
  if (!counts.ok()) refresh_in_background(filters);
  return counts;
}

absl::StatusOr<FacetCounts> FacetCounter::count_and_cache(const Filters& filters,
                                                          base::Deadline deadline) {
  static const CountStatements statements("true", 1);
  BOOKSTORE_ASSIGN_OR_RETURN(auto counts, count_with(pool_, statements, {}, filters, deadline));
  const base::SteadyMs now_ms = pool_.clock().steady_ms();
  // If the cache is full, the next request counts again.
  static_cast<void>(cache_.put(cache_key(filters), {counts, now_ms}, now_ms));
  return counts;
}

void FacetCounter::refresh_in_background(const Filters& filters) {
  if (refreshing_.exchange(true)) return;
  const bool submitted = threads_.try_submit([self = shared_from_this(), filters] {
    self->count_and_cache(filters, base::Deadline::after(self->pool_.clock(), kBackgroundTimeoutMs))
        .IgnoreError();
    self->refreshing_ = false;
  });
  if (!submitted) refreshing_ = false;
}

absl::StatusOr<FacetCounts> FacetCounter::count_among(const std::vector<std::string>& book_ids,
                                                      const Filters& filters,
                                                      base::Deadline deadline) {
  static const CountStatements statements("b.book_id = ANY($1::text[])", 2);
  return count_with(pool_, statements, {book_ids}, filters, deadline);
}

}  // namespace bookstore::catalogue
