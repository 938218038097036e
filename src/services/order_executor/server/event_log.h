#pragma once

#include <functional>
#include <vector>

#include "order_executor/server/node.h"
#include "order_executor/server/projector.h"
#include "orders/history_writer.h"

namespace bookstore::order_executor {

// What an operator must see without asking: orders that wait for a person, in the log. Then the
// transitions go to the projector, which outlives what is returned.
Node::OnTransitions log_then(Projector& projector);

// The events of orders, on their way to the database. `histories` outlives what is returned.
std::function<void(std::vector<OrderHistory>)> store_in(orders::HistoryWriter& histories);

void log_snapshot(const Node::SnapshotReport& report);

// What recovery found, and what it had to do about it.
void log_recovery(const std::vector<std::string>& notes, const Node::Status& status);

}  // namespace bookstore::order_executor
