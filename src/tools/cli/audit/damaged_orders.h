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

}  // namespace bookstore::cli
