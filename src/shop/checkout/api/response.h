#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkout/api/request.h"
#include "ids/ids.h"
#include "json/problem.h"
#include "orders/order.h"

// Builds the HTTP responses for orders and problems (errors as application/problem+json).
// Checkouts, their replays for a repeated idempotency key, and GET all use these functions, so they
// show an order in the same format.
namespace bookstore::checkout {

using json::Problem;
// Builds the problem for a code from problems.h; CHECK-fails for any other code. If `order_id` is
// not empty, the problem links to that order.
Problem make_problem(std::string_view code, const std::string& order_id, std::string trace_id);
// Renders `problem`, with Location and Retry-After headers where they apply.
Response problem_response(const Problem& problem);
// Returns 409 `order_lost` for a key under which the lost order `order_id` was charged.
Response lost_order_response(const ids::OrderId& order_id, std::string trace_id);

// Only an operator sees the vector clock and whether fraud detection was skipped. Both would show a
// card tester when orders pass unchecked.
enum class Audience { kCustomer, kOperator };

// Returns the API's `fulfilment.status`. `fulfilment` is that of orders::Order, and the result may
// be a view of it.
std::string_view fulfilment_status(orders::State state, std::string_view fulfilment);

// Returns the order's JSON with all details. Only for the order's customer.
std::string order_body(const orders::Order& order, Audience audience = Audience::kCustomer);
// Returns the JSON that the customer `viewer_id` may see: order_body() for the order's own
// customer, and otherwise only the status and its times (ADR 62). `viewer_id` is empty for an
// anonymous request.
std::string order_body_for(const orders::Order& order, std::string_view viewer_id);
// Returns the revision in double quotes.
std::string order_etag(int64_t revision);
// Returns "/v1/orders/{id}".
std::string order_path(const ids::OrderId& order_id);

// Returns a 202 response with Location, ETag and Retry-After headers.
Response order_response(const orders::Order& order);
// Rebuilds a stored response. The body keeps its values, and the headers are derived from it.
Response stored_response(int status, std::string body, const ids::OrderId& order_id);
// Appends `customer_token`, the bearer token that identifies a returning shopper, to the body of a
// 200 or 202 response. Does nothing for other responses or an empty token. The token is never
// stored: a replay issues it again from the order's row.
Response with_customer_token(Response response, std::string_view customer_token);

}  // namespace bookstore::checkout
