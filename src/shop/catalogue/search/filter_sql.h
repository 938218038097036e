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
#include "postgres/pool.h"

namespace bookstore::catalogue {

// Returns the condition that the book with this alias can be bought now.
std::string available_sql(const std::string& book_alias);

// An SQL statement over books, expanded on first use for each combination of Filters, so that each
// has its own query plan and unset filters cost nothing. There are fewer than 1,600 combinations.
// Thread-safe. The returned statements refer to its strings.
class FilteredStatement {
 public:
  // `sql` must contain the placeholder FILTERS (CHECKed), which is replaced by the " AND …"
  // conditions, including that the book is on sale. `book_alias` is the statement's alias for
  // catalogue.book or its view catalogue.published_books. The filter values are the SQL parameters
  // numbered from `first_parameter`. The placeholder AVAILABLE is replaced by available_sql().
  FilteredStatement(std::string_view sql, std::string_view book_alias, int first_parameter);
  // Like the constructor above, for SQL that depends on whether any filter is set. It adds no
  // condition on the status.
  FilteredStatement(const std::function<std::string(bool filtered)>& sql,
                    std::string_view book_alias, int first_parameter);

  postgres::Statement operator()(const Filters& filters) const { return expand(filters, false); }
  // Appends the values of the set filters to `params`, which must hold the parameters before
  // `first_parameter`.
  static void add_params(const Filters& filters, std::vector<postgres::Param>& params);
  // Adds the filters to `params` and runs the statement with a plan for these values. The best plan
  // for a whole catalogue depends on how many books match. Blocks.
  absl::StatusOr<postgres::Result> run_with_custom_plan(postgres::Pool& pool,
                                                        const Filters& filters,
                                                        std::vector<postgres::Param> params,
                                                        base::Deadline deadline) const;

 private:
  postgres::Statement expand(const Filters& filters, bool custom_plan) const;

  struct Expansions {
    std::mutex mutex;
    std::map<std::string, std::string> by_conditions;
  };

  std::string unfiltered_sql_, filtered_sql_, book_alias_;
  int first_parameter_;
  std::unique_ptr<Expansions> expansions_ = std::make_unique<Expansions>();
};

}  // namespace bookstore::catalogue
