#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "causality/recorder.h"
#include "inventory/participant.h"
#include "inventory/stock.h"

namespace bookstore::inventory {

// Executes one Prepare, Commit or Abort call of the two-phase commit that reserves and sells an
// order's books. The caller has loaded and locked the rows. Performs no I/O, so Store (store.h) and
// the simulators' InMemoryInventory share it.
//
// The coordinator is the executor's Raft leader. Every call carries its term as a fencing token
// (`fence`), so that calls from a deposed leader can be rejected.

// One order of a batch. Only Prepare reads `lines`.
struct OrderCall {
  std::string order_id;
  std::vector<Line> lines;
  causality::VectorClock clock;  // The coordinator's clock, including its send event.
};

using participant::OrderResult;

// A row of inventory.participant.
struct OrderRow {
  State state = State::kNone;
  // Reason for a vote to abort ("unknown_book" or "out_of_stock"); empty otherwise.
  std::string reason;
  std::vector<Line> lines;  // One line per book, sorted by book id.
  causality::VectorClock clock;
};

// The rows that a call reads. They stay locked until its transaction ends.
struct LockedRows {
  uint64_t highest_fence = 0;    // Highest fencing token received, including this call's.
  bool foreign_cluster = false;  // The caller is not in the database's cluster.
  // By order id.
  std::map<std::string, OrderRow> orders;
  Stock stock;
  // Orders whose rows cannot be read. They stay pending and unchanged until they are repaired.
  std::set<std::string> damaged = {};
};

// A row to write: an insert if `from` is kNone, otherwise an update from that state.
struct RowWrite {
  std::string order_id;
  State from;
  OrderRow row;
};

// Executes `phase` for each order in sequence and returns the results in the same order. Each order
// sees the stock that the preceding ones left. `host` is this service's name in vector clocks.
//
// Appends the rows to write to `writes` and accumulates the stock changes in `locked.stock`. If
// `fence` is below `locked.highest_fence` or the cluster is foreign, returns kStaleFence for every
// order and changes nothing (docs/protocol.md P3).
std::vector<OrderResult> execute_call(const std::string& host, Phase phase, uint64_t fence,
                                      const std::vector<OrderCall>& orders, LockedRows& locked,
                                      std::vector<RowWrite>& writes);

}  // namespace bookstore::inventory
