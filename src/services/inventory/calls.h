#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "causality/recorder.h"
#include "inventory/participant.h"
#include "inventory/stock.h"

namespace bookstore::inventory {

// One order of a call. `lines` are read by Prepare only.
struct OrderCall {
  std::string order_id;
  std::vector<Line> lines;
  causality::VectorClock clock;  // the caller's, with its send event
};

using participant::OrderAnswer;

struct OrderRow {
  State state = State::kNone;
  std::string reason;
  std::vector<Line> lines;  // merged
  causality::VectorClock clock;
};

// Everything that a call needs to decide, locked until its transaction ends.
struct LockedRows {
  uint64_t highest_fence = 0;  // of all calls, this one included
  std::map<std::string, OrderRow> orders;
  Stock stock;
};

// Made where `from` is kNone, moved otherwise.
struct RowWrite {
  std::string order_id;
  State from;
  OrderRow row;
};

// Answers the orders of a call one after the other, each against what those before it left.
// `writes` and the stock's deltas are what the transaction has to write. A call of a leader that is
// not the newest is refused as a whole (docs/protocol.md P3). Pure.
std::vector<OrderAnswer> answer_call(const std::string& host, Ask ask, uint64_t fence,
                                     const std::vector<OrderCall>& orders, LockedRows& locked,
                                     std::vector<RowWrite>& writes);

}  // namespace bookstore::inventory
