#pragma once

#include <string>

#include "checkout/api/response.h"
#include "orders/order.h"

namespace bookstore::orchestrator {

// The caller of a request for one order. The default is an anonymous one.
struct Viewer {
  std::string customer_id = {};  // For an order link, it is valid for this one order only.
  bool by_link = false;

  bool owns(const orders::Order& order) const {
    return !customer_id.empty() && customer_id == order.customer_id;
  }
  // Returns the JSON of `order` that this caller may see.
  std::string body_of(orders::Order order) const {
    // A suggestion can name a book of another order of the customer, which a link may not cover.
    if (by_link) order.suggestions_json = "[]";
    return checkout::order_body_for(order, customer_id);
  }
};

}  // namespace bookstore::orchestrator
