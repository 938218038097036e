#pragma once

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "postgres/pool.h"

namespace bookstore::cli {

// Reads the orders from `first_order_id` on (empty: all) with the services' own functions, and
// returns the error of each damaged one by order id. Stops after the page in which it has found
// 100. Blocks on the database, with a deadline for each page, and returns its errors.
absl::StatusOr<std::map<std::string, absl::Status>> find_damaged_orders(
    postgres::Pool& pool, const std::string& first_order_id);

// Returns DataLoss if a new cluster could not execute an unfinished order from its rows. The
// participants would reject every batch that contains it.
absl::Status check_unfinished_orders(postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::cli
