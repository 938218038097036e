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
  // `sql` contains the placeholder FILTERS, which is replaced by the " AND …" conditions. `book` is
  // the alias of catalogue.book or catalogue.published_books. Filter parameters start at $`first`.
  FilteredStatement(std::string_view sql, std::string_view book, int first);
  // Like the constructor above, for SQL that depends on whether any filter is set.
  FilteredStatement(const std::function<std::string(bool filtered)>& sql, std::string_view book,
                    int first);

  postgres::Statement operator()(const Filters& filters) const { return {texts_[index(filters)]}; }
  // Appends the values of the set filters to `params`, which must hold the parameters before
  // `first`.
  static void add_params(const Filters& filters, std::vector<postgres::Param>& params);

 private:
  static constexpr size_t kCombinations = 32;
  static size_t index(const Filters& filters);

  std::array<std::string, kCombinations> texts_;
};

}  // namespace bookstore::catalogue
