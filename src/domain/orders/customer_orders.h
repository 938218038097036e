#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "orders/order.h"
#include "postgres/pool.h"

// Orders as their customer sees them.
namespace bookstore::orders {

struct CustomerOrder {
  base::OrderId id;
  State state = State::kReceived;
  std::string reason;
  base::WallMs created_at_ms = 0;
  base::WallMs updated_at_ms = 0;
  base::Money total;
  std::vector<Line> lines;
  ShippingAddress goes_to;  // of a gift the recipient's, else the customer's own
};

struct CustomerQuery {
  std::string customer_id;
  std::string after;  // the last id of the page before; empty: the first page
  size_t limit = 20;
};

// The newest first. Only orders that their shopper was told of: a form that was refused is none.
absl::StatusOr<std::vector<CustomerOrder>> list_customer_orders(postgres::Pool& pool,
                                                                const CustomerQuery& query,
                                                                base::Deadline deadline);

// Whose order it is; empty for one from before there were customers. NotFound.
absl::StatusOr<std::string> read_customer_id(postgres::Pool& pool, const base::OrderId& order_id,
                                             base::Deadline deadline);

}  // namespace bookstore::orders
