#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "catalogue/search/browse_request.h"
#include "postgres/connection.h"
#include "postgres/param.h"

namespace bookstore::catalogue {

// An SQL statement over books, expanded on first use for each combination of Filters, so that each
// has its own query plan and unset filters cost nothing. There are fewer than 400 combinations.
// Thread-safe. Create it as a static constant, because the returned statements refer to its
// strings.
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

  postgres::Statement operator()(const Filters& filters) const;
  // Appends the values of the set filters to `params`, which must hold the parameters before
  // `first_parameter`.
  static void add_params(const Filters& filters, std::vector<postgres::Param>& params);

 private:
  struct Expansions {
    std::mutex mutex;
    std::map<std::string, std::string> by_conditions;
  };

  std::string unfiltered_sql_, filtered_sql_, book_alias_;
  int first_parameter_;
  std::unique_ptr<Expansions> expansions_ = std::make_unique<Expansions>();
};

}  // namespace bookstore::catalogue
