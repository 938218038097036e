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

// One statement a combination of filters, so that each has a plan of its own and an unset filter
// costs nothing. `sql` holds the word FILTERS where " AND …" belongs; `book` is the alias of
// catalogue.book or catalogue.published_books; the filters' parameters begin at `first`.
// Immutable; make it once, as a constant: the texts must outlive every statement.
class FilteredStatement {
 public:
  FilteredStatement(std::string_view sql, std::string_view book, int first);
  // The same where the text depends on whether there is any filter.
  FilteredStatement(const std::function<std::string(bool filtered)>& sql, std::string_view book,
                    int first);

  postgres::Statement operator()(const Filters& filters) const { return {texts_[index(filters)]}; }
  // Adds the filters' values to the parameters before `first`.
  static void add_params(const Filters& filters, std::vector<postgres::Param>& params);

 private:
  static constexpr size_t kCombinations = 32;
  static size_t index(const Filters& filters);

  std::array<std::string, kCombinations> texts_;
};

}  // namespace bookstore::catalogue
