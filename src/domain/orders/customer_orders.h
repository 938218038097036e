#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "orders/order.h"
#include "postgres/pool.h"

// Read-only queries behind a customer's order history. They block on the database.
namespace bookstore::orders {

struct CustomerOrder {
  base::OrderId id;
  State state = State::kReceived;
  std::string reason;
  base::WallMs created_at_ms = 0;
  base::WallMs updated_at_ms = 0;
  base::Money total;
  std::vector<Line> lines;
  ShippingAddress destination;  // The shipping address, or else the billing address.
  std::optional<PriceTerms> terms = {};
};

struct CustomerQuery {
  std::string customer_id;
  std::string after;  // Last id of the previous page. Empty for the first page.
  size_t limit = 20;
};

// Lists a customer's orders, newest first. Includes only orders whose checkout returned HTTP 202
// (accepted or in review), whatever their state is now.
absl::StatusOr<std::vector<CustomerOrder>> list_customer_orders(postgres::Pool& pool,
                                                                const CustomerQuery& query,
                                                                base::Deadline deadline);

}  // namespace bookstore::orders
