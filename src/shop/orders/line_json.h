#pragma once

#include "json/fwd.h"
#include "orders/order.h"

namespace bookstore::orders {

// Returns the members that name the book in every JSON form of a line: `book_id`, `title`,
// `condition` unless it is new, and `offer` (schema OrderedOffer) unless the order has none. Pure.
json::Object ordered_book_json(const Line& line);

}  // namespace bookstore::orders
