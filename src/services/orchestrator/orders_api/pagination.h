#pragma once

#include <string>
#include <utility>
#include <vector>

#include "http/problem.h"
#include "http/router.h"
#include "json/json.h"

namespace bookstore::orchestrator {

// Parses the query parameters `cursor` (the id of the previous page's last order, into `after`) and
// `limit` (1 to 100) of an order list. An absent parameter leaves its output unchanged. Appends
// invalid parameters to `errors`.
void parse_pagination(const http::Request& request, std::string& after, size_t& limit,
                      std::vector<http::ProblemError>& errors);

// Returns {"items":[…],"next_cursor":…}. The caller fetches up to `page_size` + 1 orders; the extra
// one only indicates that there is a next page.
template <class Order, class ToJson>
json::Object order_page(std::vector<Order> orders, size_t page_size, const ToJson& to_json) {
  const bool more = orders.size() > page_size;
  if (more) orders.pop_back();
  json::Array items;
  for (const Order& order : orders) items.push_back(to_json(order));
  json::Object body{{"items", std::move(items)}};
  body["next_cursor"] = more ? json::Value(orders.back().id.value) : json::Value(nullptr);
  return body;
}

}  // namespace bookstore::orchestrator
