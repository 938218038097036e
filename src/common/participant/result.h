#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "causality/recorder.h"

// Request and result types shared by inventory and payment, the participants in the two-phase
// commit that the order executor coordinates for each order (docs/protocol.md P1 to P5). Every call
// carries the coordinator's Raft term as a fencing token, and a participant rejects any term below
// the highest that it has seen. Performs no I/O.
namespace bookstore::participant {

inline constexpr size_t kBatchOrdersMax = 32;  // Maximum number of orders in one call.

// The two-phase commit request that the coordinator sends for an order.
enum class Phase { kPrepare, kCommit, kAbort };
// A participant's result for one order.
enum class ResultCode {
  kPrepared,  // Votes to commit.
  kVotedNo,   // Votes to abort.
  kCommitted,
  kAborted,
  kStaleFence,         // Outdated fencing token or foreign cluster; the call had no effect.
  kProtocolViolation,  // The request cannot be carried out in the order's state.
  kPending             // The provider has not responded, or a row is damaged; retry the call.
};
inline constexpr std::array kResultCodes = {ResultCode::kPrepared,   ResultCode::kVotedNo,
                                            ResultCode::kCommitted,  ResultCode::kAborted,
                                            ResultCode::kStaleFence, ResultCode::kProtocolViolation,
                                            ResultCode::kPending};

// Return the names used in logs, metric labels and vector clock events.
std::string_view name_of(Phase phase);
std::string_view name_of(ResultCode result);

// The result for one order of a batch.
struct OrderResult {
  std::string order_id;
  ResultCode code = ResultCode::kProtocolViolation;
  // Reason code of a vote to abort or of a protocol violation.
  std::string reason;
  // The order's vector clock after the reply's send event, and the events that this call recorded.
  // Both are empty if the call did not write the order's row (stale fencing token, unknown order).
  causality::VectorClock clock;
  std::vector<causality::Event> events;
};

// Validates the parts of a call that all participants share. Returns INVALID_ARGUMENT if there are
// more than kBatchOrdersMax orders, if the fencing token `fence` is not in [1, 2^63), or if an
// order id is malformed or repeated. Each participant validates the contents of the orders itself.
absl::Status validate_call(uint64_t fence, const std::vector<std::string_view>& order_ids);

}  // namespace bookstore::participant
