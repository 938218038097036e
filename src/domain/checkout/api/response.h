#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "checkout/api/request.h"
#include "json/problem.h"
#include "orders/order.h"

// What the API says, as bytes: built in one place, so that the answer of a checkout, its replay and
// a later GET show an order in the same form.
namespace bookstore::checkout {

using json::Problem;
// A row of problems.h; with an order id the answer names where that order is.
Problem make_problem(std::string_view code, const std::string& order_id, std::string trace_id);
Answer problem_answer(const Problem& problem);

// The order as GET /v1/orders/{id} and the 202 show it.
std::string order_body(const orders::Order& order);
// "\"7\"" of revision 7.
std::string order_etag(int64_t revision);
std::string order_path(const base::OrderId& order_id);

// 202 with Location, ETag and Retry-After.
Answer order_answer(const orders::Order& order);
// The answer that was stored with the order: the same bytes, the headers made again from them.
Answer stored_answer(int status, std::string body, const base::OrderId& order_id);
// The same with `customer_token` as the last member of a 202's body; any other answer is left as it
// is. The token is no part of what is stored: it is made again, from the order's row, for a replay.
Answer with_customer_token(Answer answer, std::string_view customer_token);

}  // namespace bookstore::checkout
