#pragma once

#include <string>
#include <utility>
#include <vector>

#include "http/problem.h"
#include "http/router.h"
#include "json/json.h"

namespace bookstore::orchestrator {

// Reads `cursor` and `limit` (1 to 100) into a query that has `after` and `limit`; the query's own
// values hold where a parameter is missing. What cannot be read is added to `errors`.
void read_place(const http::Request& request, std::string& after, size_t& limit,
                std::vector<http::ProblemError>& errors);

// {"items":[…],"next_cursor":…}. Of `orders` one more than the page was asked for: it tells whether
// there is another page.
template <class Order, class ToJson>
json::Object order_page(std::vector<Order> orders, size_t page, const ToJson& to_json) {
  const bool more = orders.size() > page;
  if (more) orders.pop_back();
  json::Array items;
  for (const Order& order : orders) items.push_back(to_json(order));
  json::Object body{{"items", std::move(items)}};
  body["next_cursor"] = more ? json::Value(orders.back().id.value) : json::Value(nullptr);
  return body;
}

}  // namespace bookstore::orchestrator
