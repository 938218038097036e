#pragma once

#include "contracts/methods.h"
#include "json/json.h"
#include "orders/operator_view.h"

namespace bookstore::orchestrator {

// The executor's description of an order, or the error of the DescribeOrder call.
using DescribeResult = absl::StatusOr<contracts::executor::DescribeOrderReply>;

// Returns the admin API's representation of an order: the shopper's view plus an "operator" object
// with the internal details. Its "actions" field lists the operator actions currently allowed.
json::Object operator_json(const orders::OperatorView& view, const DescribeResult& described);

// Returns one item of GET /admin/v1/orders.
json::Object listed_json(const orders::ListedOrder& order);

}  // namespace bookstore::orchestrator
