#include "catalogue/search/filter_counts.h"

#include <array>
#include <functional>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/status.h"
#include "catalogue/search/filter_sql.h"

namespace bookstore::catalogue {
namespace {

// Upper bounds of the price facet in minor units. They are the same for every currency.
constexpr std::array<int64_t, 3> kPriceSteps = {1'000, 1'500, 2'500};

constexpr base::DurationMs kFreshMs = 10'000;
constexpr base::DurationMs kPatienceMs = 300;  // Short because a page can be served without counts.
constexpr base::DurationMs kBehindMs = 20'000;

// One statement per facet. `condition` restricts the books; filter parameters start at $`first`.
struct CountStatements {
  CountStatements(const std::string& which, int first)
      : total("SELECT count(*) AS books FROM catalogue.book b WHERE " + which + " FILTERS", "b",
              first),
        languages("SELECT b.language AS value, count(*) AS books FROM catalogue.book b WHERE " +
                      which + " FILTERS GROUP BY value" + most_first(),
                  "b", first),
        subjects(
            "SELECT subject AS value, count(*) AS books FROM catalogue.book b, "
            "unnest(b.subjects) subject WHERE " +
                which + " FILTERS GROUP BY value" + most_first(),
            "b", first),
        prices("SELECT " + steps() + " FROM catalogue.book b WHERE " + which + " FILTERS", "b",
               first) {}

  FilteredStatement total, languages, subjects, prices;

 private:
  static std::string most_first() {
    return absl::StrCat(" ORDER BY books DESC, value LIMIT ", FilterCounter::kValuesMax);
  }
  static std::string steps() {
    std::string columns;
    for (const int64_t step : kPriceSteps) {
      absl::StrAppend(&columns, columns.empty() ? "" : ", ",
                      "count(*) FILTER (WHERE b.price_minor <= ", step, ") AS up_to_", step);
    }
    return columns;
  }
};

// Returns a copy of `filters` modified by `modify`. Each facet is counted without its own filter.
Filters without(Filters filters, const std::function<void(Filters&)>& take_off) {
  take_off(filters);
  return filters;
}

absl::StatusOr<FilterCounts> count_with(postgres::Pool& pool, const CountStatements& statements,
                                        const std::vector<postgres::Param>& before,
                                        const Filters& filters, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  const auto add = [&](const FilteredStatement& statement, const Filters& set) {
    std::vector<postgres::Param> params = before;
    FilteredStatement::add_params(set, params);
    return batch.add(statement(set), std::move(params));
  };
  const size_t total = add(statements.total, filters);
  const size_t languages =
      add(statements.languages, without(filters, [](Filters& set) { set.language.reset(); }));
  const size_t subjects =
      add(statements.subjects, without(filters, [](Filters& set) { set.subject.reset(); }));
  const size_t prices =
      add(statements.prices, without(filters, [](Filters& set) { set.price_minor_max.reset(); }));
  const size_t in_stock =
      add(statements.total, without(filters, [](Filters& set) { set.in_stock = true; }));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  FilterCounts counts;
  counts.total = results[total][0].int64("books");
  counts.in_stock = results[in_stock][0].int64("books");
  for (const postgres::Row& row : results[languages])
    counts.languages.emplace_back(row.text("value"), row.int64("books"));
  for (const postgres::Row& row : results[subjects])
    counts.subjects.emplace_back(row.text("value"), row.int64("books"));
  for (const int64_t step : kPriceSteps)
    counts.prices.emplace_back(step, results[prices][0].int64(absl::StrCat("up_to_", step)));
  return counts;
}

std::string name_of(const Filters& filters) {
  base::ByteWriter name;
  for (const auto* text : {&filters.language, &filters.subject, &filters.author}) {
    name.u8(text->has_value());
    name.string(text->value_or(""));
  }
  name.u64(static_cast<uint64_t>(filters.price_minor_max.value_or(-1)));
  name.u8(filters.in_stock);
  return name.take();
}

}  // namespace

absl::StatusOr<FilterCounts> FilterCounter::count(const Filters& filters, base::Deadline deadline) {
  const base::SteadyMs now_ms = pool_.clock().steady_ms();
  if (auto known = known_.find(name_of(filters), now_ms)) {
    if (now_ms - known->at_ms >= kFreshMs) count_behind(filters);
    return std::move(known->counts);
  }
  auto counts = count_now(filters, deadline.at_most(pool_.clock(), kPatienceMs));
  if (!counts.ok()) count_behind(filters);
  return counts;
}

absl::StatusOr<FilterCounts> FilterCounter::count_now(const Filters& filters,
                                                      base::Deadline deadline) {
  static const CountStatements statements("true", 1);
  BOOKSTORE_ASSIGN_OR_RETURN(auto counts, count_with(pool_, statements, {}, filters, deadline));
  const base::SteadyMs now_ms = pool_.clock().steady_ms();
  // If the cache is full, the next request counts again.
  static_cast<void>(known_.put(name_of(filters), {counts, now_ms}, now_ms));
  return counts;
}

void FilterCounter::count_behind(const Filters& filters) {
  if (counting_.exchange(true)) return;
  const bool taken = threads_.try_submit([self = shared_from_this(), filters] {
    self->count_now(filters, base::Deadline::after(self->pool_.clock(), kBehindMs)).IgnoreError();
    self->counting_ = false;
  });
  if (!taken) counting_ = false;
}

absl::StatusOr<FilterCounts> FilterCounter::count_among(const std::vector<std::string>& book_ids,
                                                        const Filters& filters,
                                                        base::Deadline deadline) {
  static const CountStatements statements("b.book_id = ANY($1::text[])", 2);
  return count_with(pool_, statements, {book_ids}, filters, deadline);
}

}  // namespace bookstore::catalogue
