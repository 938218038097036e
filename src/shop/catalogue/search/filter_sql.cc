#include "catalogue/search/filter_sql.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/check.h"
#include "base/status.h"
#include "catalogue/book_names.h"

namespace bookstore::catalogue {
namespace {

constexpr char kFiltersPlaceholder[] = "FILTERS";

constexpr postgres::Statement kUseCustomPlan{
    "SELECT set_config('plan_cache_mode', 'force_custom_plan', true)"};

// The condition of one filter. In `sql`, '%' is the alias of the books and '?' is `value`. ONCE
// makes a subquery, so that a generic plan computes a value once. A custom plan does so anyway.
struct FilterClause {
  std::string sql;
  std::optional<postgres::Param> value = std::nullopt;
};

// Returns the name of `value`, or all names if it is not set.
template <class Enum>
postgres::Param names_matching(std::optional<Enum> value) {
  if (value) return std::vector{name_of(*value)};
  return std::vector(kNames<Enum>.begin(), kNames<Enum>.end());
}

std::vector<FilterClause> clauses_of(const Filters& filters) {
  std::vector<FilterClause> clauses;
  const auto add = [&](const auto& value, const char* sql) {
    if (value) clauses.push_back({sql, postgres::Param(*value)});
  };
  add(filters.language, "%.language = ?");
  // No subquery, so that the planner can estimate selectivity.
  add(filters.subject, "%.plain_subjects @> ARRAY[catalogue.plain(?)]");
  add(filters.price_minor_max, "%.price_minor <= ?");
  add(filters.author,
      "%.search @@ (ONCE catalogue.by_author(?)) AND "
      "(cardinality(%.authors) + cardinality(%.contributor_names) = 1 OR "
      "catalogue.one_name_matches(%.authors || %.contributor_names, "
      "(ONCE catalogue.by_author(?))))");
  // The comparisons with a literal select the partial indexes.
  add(filters.publisher,
      "%.plain_publisher <> '' AND %.plain_publisher = (ONCE catalogue.plain(?))");
  add(filters.series, "%.plain_series <> '' AND %.plain_series = (ONCE catalogue.plain(?))");
  if (filters.condition.value_or(Condition::kNew) != Condition::kNew)
    clauses.push_back({"%.condition <> 'new'"});
  // These three share one expansion, which keeps the number of combinations low.
  if (filters.binding || filters.condition || filters.availability) {
    const auto grade = filters.condition == Condition::kUsed ? std::nullopt : filters.condition;
    clauses.push_back({"%.binding = ANY(?::text[])", names_matching(filters.binding)});
    clauses.push_back({"%.condition = ANY(?::text[])", names_matching(grade)});
    clauses.push_back({"%.availability = ANY(?::text[])", names_matching(filters.availability)});
  }
  if (filters.in_stock)
    clauses.push_back({available_sql("%")});
  else if (filters.by_work)
    clauses.push_back({"(%.condition = 'new' OR " + available_sql("%") + ")"});
  if (!filters.phrases.empty())
    clauses.push_back({"%.search @@ (ONCE catalogue.phrase_query(?::text[]))", filters.phrases});
  return clauses;
}

std::string only_on_sale(std::string_view sql, std::string_view book_alias) {
  const std::string conditions =
      " AND " + std::string(book_alias) + ".status = 'on_sale' " + kFiltersPlaceholder;
  return absl::StrReplaceAll(std::string(sql), {{kFiltersPlaceholder, conditions}});
}

}  // namespace

// OFFSET 0 keeps the planner from reading the stock of the whole catalogue into a hash table.
std::string available_sql(const std::string& book_alias) {
  return absl::StrReplaceAll(
      "(%.stocked AND (%.on_sale_date IS NULL OR %.on_sale_date <= (SELECT catalogue.today())) "
      "AND EXISTS (SELECT FROM inventory.published_stock stock "
      " WHERE stock.book_id = %.book_id AND stock.free > 0 OFFSET 0))",
      {{"%", book_alias}});
}

FilteredStatement::FilteredStatement(const std::function<std::string(bool)>& sql,
                                     std::string_view book_alias, int first_parameter)
    : unfiltered_sql_(sql(false)),
      filtered_sql_(sql(true)),
      book_alias_(book_alias),
      first_parameter_(first_parameter) {
  for (const std::string* text : {&unfiltered_sql_, &filtered_sql_})
    BOOKSTORE_CHECK(absl::StrContains(*text, kFiltersPlaceholder), *text);
}

FilteredStatement::FilteredStatement(std::string_view sql, std::string_view book_alias,
                                     int first_parameter)
    : FilteredStatement([&](bool) { return only_on_sale(sql, book_alias); }, book_alias,
                        first_parameter) {}

postgres::Statement FilteredStatement::expand(const Filters& filters, bool custom_plan) const {
  std::string conditions;
  int parameter = first_parameter_;
  for (const FilterClause& clause : clauses_of(filters)) {
    conditions += " AND " + absl::StrReplaceAll(clause.sql, {{"%", book_alias_},
                                                             {"ONCE", custom_plan ? "" : "SELECT"},
                                                             {"?", absl::StrCat("$", parameter)}});
    if (clause.value) ++parameter;
  }
  const std::lock_guard lock(expansions_->mutex);
  std::string& text = expansions_->by_conditions[conditions];
  if (text.empty()) {
    text = absl::StrReplaceAll(
        conditions.empty() ? unfiltered_sql_ : filtered_sql_,
        {{kFiltersPlaceholder, conditions}, {"AVAILABLE", available_sql(book_alias_)}});
  }
  return {text};
}

absl::StatusOr<postgres::Result> FilteredStatement::run_with_custom_plan(
    postgres::Pool& pool, const Filters& filters, std::vector<postgres::Param> params,
    base::Deadline deadline) const {
  add_params(filters, params);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kUseCustomPlan, {});
  batch.add(expand(filters, true), std::move(params));
  BOOKSTORE_ASSIGN_OR_RETURN(auto results, batch.run(deadline));
  return std::move(results.back());
}

void FilteredStatement::add_params(const Filters& filters, std::vector<postgres::Param>& params) {
  for (FilterClause& clause : clauses_of(filters))
    if (clause.value) params.push_back(*std::move(clause.value));
}

}  // namespace bookstore::catalogue
