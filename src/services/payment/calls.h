#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/money.h"
#include "causality/recorder.h"
#include "payment/participant.h"

namespace bookstore::payment {

// One order of a call. `token` is read by Prepare only, `amount` by Prepare and Commit.
struct OrderCall {
  std::string order_id;
  std::string token;
  base::Money amount;
  causality::VectorClock clock;  // the caller's, with its send event
};

using participant::OrderAnswer;

struct OrderRow {
  State state = State::kNone;
  std::string reason;
  std::string token;
  base::Money amount;
  causality::VectorClock clock;
  Facts facts;  // of the ledger
  std::string authorise_reason;
};
// One line of the ledger becomes a part of its order's row.
void take_fact(std::string_view step, Outcome outcome, std::string reason, OrderRow& row);

struct VaultRow {
  std::string order_id;
  std::string provider_token;
};

// Everything a call needs to decide; the fence and the orders stay locked until its transaction
// ends.
struct LockedRows {
  uint64_t highest_fence = 0;  // of all calls, this one included
  std::map<std::string, OrderRow> orders;
  std::map<std::string, VaultRow> vault;  // by token
};

// What a transaction has to write: rows (made where `from` is kNone, moved otherwise) and, before
// the provider is called, an intent for each of its keys, once.
struct RowWrite {
  std::string order_id;
  State from;
  OrderRow row;
};
struct Intent {
  std::string key;
  std::string order_id;
  std::string_view step;
  base::Money amount;
};
struct Writes {
  std::vector<RowWrite> rows;
  std::vector<Intent> intents;
};

// What one order of the call still needs of the provider.
struct Task {
  size_t index;  // into orders and answers
  Work work;
  bool asked_before;  // an earlier call may have reached the provider
  std::string provider_token;
  base::Money amount;
};
struct Begun {
  std::vector<OrderAnswer> answers;
  std::vector<Task> tasks;
};

// A call of the coordinator is these two, with the provider's conversations between them; without
// tasks the first is all of it. A call of a leader that is not the newest is refused as a whole
// (docs/protocol.md P3). Pure.
Begun begin_call(const std::string& host, Ask ask, uint64_t fence,
                 const std::vector<OrderCall>& orders, LockedRows& locked, Writes& writes);
void finish_call(const std::string& host, Ask ask, uint64_t fence,
                 const std::vector<OrderCall>& orders, const std::vector<Task>& tasks,
                 LockedRows& locked, Writes& writes, std::vector<OrderAnswer>& answers);

}  // namespace bookstore::payment
