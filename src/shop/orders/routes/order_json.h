#pragma once

#include "contracts/methods.h"
#include "json/json.h"
#include "orders/operator_view.h"

namespace bookstore::order_routes {

// An order's state in the executor cluster, which runs its two-phase commit, or the error of the
// DescribeOrder RPC.
using DescribeResult = absl::StatusOr<contracts::executor::DescribeOrderReply>;

// Returns the admin API's representation of an order: the shopper's view plus an "operator" object
// with the internal details. Its "actions" field lists which of approve, decline, retry and abort
// are currently allowed. An error in `described` is reported in its "executor" field.
json::Object operator_json(const orders::OperatorView& view, const DescribeResult& described);

// Returns one item of GET /admin/v1/orders.
json::Object listed_json(const orders::ListedOrder& order);

}  // namespace bookstore::order_routes
