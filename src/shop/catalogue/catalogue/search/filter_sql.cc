#include "catalogue/search/filter_sql.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/check.h"
#include "catalogue/book_names.h"

namespace bookstore::catalogue {
namespace {

constexpr char kFiltersPlaceholder[] = "FILTERS";

// The condition of one filter. In `sql`, '%' is the alias of the books and '?' is `value`.
struct FilterClause {
  const char* sql;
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
      "%.search @@ (SELECT catalogue.by_author(?)) AND "
      "(cardinality(%.authors) + cardinality(%.contributor_names) = 1 OR "
      "catalogue.one_name_matches(%.authors || %.contributor_names, "
      "(SELECT catalogue.by_author(?))))");
  // The comparisons with a literal select the partial indexes.
  add(filters.publisher,
      "%.publisher <> '' AND catalogue.plain(%.publisher) = (SELECT catalogue.plain(?))");
  add(filters.series, "%.series <> '' AND catalogue.plain(%.series) = (SELECT catalogue.plain(?))");
  if (filters.condition.value_or(Condition::kNew) != Condition::kNew)
    clauses.push_back({"%.condition <> 'new'"});
  // These three share one expansion, which keeps the number of combinations low.
  if (filters.binding || filters.condition || filters.availability) {
    const auto grade = filters.condition == Condition::kUsed ? std::nullopt : filters.condition;
    clauses.push_back({"%.binding = ANY(?::text[])", names_matching(filters.binding)});
    clauses.push_back({"%.condition = ANY(?::text[])", names_matching(grade)});
    clauses.push_back({"%.availability = ANY(?::text[])", names_matching(filters.availability)});
  }
  if (filters.in_stock) {
    clauses.push_back(
        {"EXISTS (SELECT FROM inventory.published_stock stock "
         "WHERE stock.book_id = %.book_id AND stock.free > 0)"});
  }
  return clauses;
}

}  // namespace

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
    : FilteredStatement([sql](bool) { return std::string(sql); }, book_alias, first_parameter) {}

postgres::Statement FilteredStatement::operator()(const Filters& filters) const {
  std::string conditions;
  int parameter = first_parameter_;
  for (const FilterClause& clause : clauses_of(filters)) {
    conditions += " AND " + absl::StrReplaceAll(clause.sql, {{"%", book_alias_},
                                                             {"?", absl::StrCat("$", parameter)}});
    if (clause.value) ++parameter;
  }
  const std::lock_guard lock(expansions_->mutex);
  std::string& text = expansions_->by_conditions[conditions];
  if (text.empty()) {
    text = absl::StrReplaceAll(conditions.empty() ? unfiltered_sql_ : filtered_sql_,
                               {{kFiltersPlaceholder, conditions}});
  }
  return {text};
}

void FilteredStatement::add_params(const Filters& filters, std::vector<postgres::Param>& params) {
  for (FilterClause& clause : clauses_of(filters))
    if (clause.value) params.push_back(*std::move(clause.value));
}

}  // namespace bookstore::catalogue
