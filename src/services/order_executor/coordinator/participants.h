#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "money/money.h"
#include "order_executor/coordinator/two_phase_commit.h"

namespace bookstore::order_executor {

// One order in a call to a participant. Inventory reads `lines`; payment reads `card_token` and
// `amount`.
struct OutgoingOrder {
  ids::OrderId id;
  std::vector<Line> lines;
  std::string card_token;
  money::Money amount;
  // The order's encoded vector clock.
  std::string clock;
  std::string traceparent = {};
};

// One Prepare, Commit or Abort call for a batch of orders.
struct OutgoingCall {
  Participant participant = Participant::kInventory;
  Call call = Call::kPrepare;
  // The leader's Raft term; participants reject a stale one.
  uint64_t fence = 0;
  std::vector<OutgoingOrder> orders;  // At most kBatchMax (32).
  std::string cluster_id = {};        // Participants reject another cluster than the database's.
};

// A participant's result for one order, with its encoded vector clock and events.
struct ClockedResult {
  ParticipantResult result;
  std::string clock;
  std::string host = {};    // The participant's host name in the clocks; empty if no events.
  std::string events = {};  // Encoded chunks; see src/lib/causality/history.h.
};

// Interface through which the executor calls the two-phase commit participants, inventory and
// payment.
class Participants {
 public:
  using Done = std::function<void(absl::StatusOr<std::vector<ClockedResult>>)>;
  virtual ~Participants() = default;
  // Starts `call`. Runs `done` exactly once, on any thread, even if the call was never sent. An
  // error status means that the outcome of the call is unknown.
  virtual void call(const OutgoingCall& call, Done done) = 0;
};

}  // namespace bookstore::order_executor
