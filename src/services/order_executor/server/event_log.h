#pragma once

#include <functional>
#include <vector>

#include "order_executor/server/node.h"
#include "order_executor/server/projector.h"
#include "orders/history.h"

namespace bookstore::order_executor {

// Adapters that connect the callbacks of Node (node.h), which runs one member of the executor's
// Raft cluster, to the process log and the database. The callbacks run on the node's thread. They
// only log and queue, and never wait for the database.
//
// Returns a callback that logs an error for each order that needs attention and then queues all
// transitions in `projector`, which writes them to PostgreSQL and must outlive the callback.
Node::OnTransitions log_and_project(Projector& projector);

// Returns a callback that queues order histories (vector clock events) in `histories`, which must
// outlive the callback.
std::function<void(std::vector<OrderHistory>)> store_histories_in(orders::HistoryWriter& histories);

// Logs a saved or failed snapshot.
void log_snapshot(const Node::SnapshotReport& report);

// Logs the recovered log position, and one warning per entry of `notes`, the messages in which
// Node::start() reports what it found or repaired in the data folder.
void log_recovery(const std::vector<std::string>& notes, const Node::Status& status);

}  // namespace bookstore::order_executor
