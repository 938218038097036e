#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "cluster_record/cluster_record.h"
#include "order_executor/state_machine/order_state_machine.h"

// Pure functions with which a leader compares its log with the database (docs/protocol.md D1).
// Orders change while the database is read, so the log is summarised first, and rows that are newer
// than the summary are skipped.

namespace bookstore::order_executor {

// The unretired orders as of one applied index.
struct LogSummary {
  struct Progress {
    bool terminal = false;
    bool decided_commit = false;
  };
  uint64_t applied_index = 0;
  std::map<ids::OrderId, Progress> orders;
};

LogSummary summarise(const OrderStateMachine& state_machine);

struct OrderComparison {
  cluster_record::Closure closure;  // empty if the two sides agree
  uint64_t unknown_orders = 0;      // unfinished rows that the log lacks
};

// `rows` must have been read after `log` was taken, with OrderSelection::kForComparison.
OrderComparison compare_orders(const LogSummary& log,
                               const std::vector<cluster_record::OrderRow>& rows);

// Compares the database's `projected_index` with the index that was known to be projected before
// the read, and with the index that has been applied after it.
cluster_record::Closure compare_indexes(uint64_t projected_index, uint64_t known_projected_index,
                                        uint64_t applied_index);

}  // namespace bookstore::order_executor
