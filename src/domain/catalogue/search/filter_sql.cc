#include "catalogue/search/filter_sql.h"

#include "base/check.h"

namespace bookstore::catalogue {
namespace {

constexpr size_t kLanguage = 1, kSubject = 2, kPrice = 4, kInStock = 8, kAuthor = 16;

// Returns the " AND …" conditions for the filters in the bit mask `combination`.
std::string conditions(size_t combination, const std::string& book_alias, int first_parameter) {
  std::string text;
  int next = first_parameter;
  const auto parameter = [&] { return "$" + std::to_string(next++); };
  if (combination & kLanguage) text += " AND " + book_alias + ".language = " + parameter();
  if (combination & kSubject)  // No subquery, so that the planner can estimate selectivity.
    text += " AND " + book_alias + ".plain_subjects @> ARRAY[catalogue.plain(" + parameter() + ")]";
  if (combination & kPrice) text += " AND " + book_alias + ".price_minor <= " + parameter();
  if (combination & kAuthor)
    text += " AND " + book_alias + ".search @@ (SELECT catalogue.by_author(" + parameter() + "))";
  if (combination & kInStock)
    text += " AND EXISTS (SELECT FROM inventory.published_stock stock WHERE stock.book_id = " +
            book_alias + ".book_id AND stock.free > 0)";
  return text;
}

}  // namespace

FilteredStatement::FilteredStatement(const std::function<std::string(bool)>& sql,
                                     std::string_view book_alias, int first_parameter) {
  constexpr std::string_view kPlaceholder = "FILTERS";
  for (size_t combination = 0; combination < kCombinations; ++combination) {
    std::string& text = texts_[combination];
    text = sql(combination != 0);
    const size_t at = text.find(kPlaceholder);
    BOOKSTORE_CHECK(at != std::string::npos, text);
    text.replace(at, kPlaceholder.size(),
                 conditions(combination, std::string(book_alias), first_parameter));
  }
}

FilteredStatement::FilteredStatement(std::string_view sql, std::string_view book_alias,
                                     int first_parameter)
    : FilteredStatement([sql](bool) { return std::string(sql); }, book_alias, first_parameter) {}

void FilteredStatement::add_params(const Filters& filters, std::vector<postgres::Param>& params) {
  if (filters.language) params.emplace_back(*filters.language);
  if (filters.subject) params.emplace_back(*filters.subject);
  if (filters.price_minor_max) params.emplace_back(*filters.price_minor_max);
  if (filters.author) params.emplace_back(*filters.author);
}

size_t FilteredStatement::index(const Filters& filters) {
  return (filters.language ? kLanguage : 0) | (filters.subject ? kSubject : 0) |
         (filters.price_minor_max ? kPrice : 0) | (filters.in_stock ? kInStock : 0) |
         (filters.author ? kAuthor : 0);
}

}  // namespace bookstore::catalogue
