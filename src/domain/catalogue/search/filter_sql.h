#pragma once

#include <array>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "catalogue/search/filters.h"
#include "postgres/connection.h"
#include "postgres/param.h"

namespace bookstore::catalogue {

// An SQL statement over books, expanded for every combination of Filters so that each combination
// has its own query plan and unset filters cost nothing. Immutable. Create it as a static constant,
// because the returned statements refer to its strings.
class FilteredStatement {
 public:
  // `sql` must contain the placeholder FILTERS (CHECKed), which is replaced by the " AND …"
  // conditions. `book_alias` is the statement's alias for catalogue.book or its view
  // catalogue.published_books. The filter values are the SQL parameters numbered from
  // `first_parameter`.
  FilteredStatement(std::string_view sql, std::string_view book_alias, int first_parameter);
  // Like the constructor above, for SQL that depends on whether any filter is set.
  FilteredStatement(const std::function<std::string(bool filtered)>& sql,
                    std::string_view book_alias, int first_parameter);

  postgres::Statement operator()(const Filters& filters) const { return {texts_[index(filters)]}; }
  // Appends the values of the set filters to `params`, which must hold the parameters before
  // `first_parameter`.
  static void add_params(const Filters& filters, std::vector<postgres::Param>& params);

 private:
  static constexpr size_t kCombinations = 32;
  static size_t index(const Filters& filters);

  std::array<std::string, kCombinations> texts_;
};

}  // namespace bookstore::catalogue
