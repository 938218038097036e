#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "causality/recorder.h"

// What inventory and payment have in common: both take part in the execution of an order, and its
// coordinator asks both in the same way (docs/protocol.md P1 to P5). Pure.
namespace bookstore::participant {

inline constexpr size_t kBatchOrdersMax = 32;  // of one call

// What the coordinator asks of an order.
enum class Ask { kPrepare, kCommit, kAbort };
enum class Answer {
  kPrepared,
  kRefused,
  kCommitted,
  kAborted,
  kStaleFence,
  kContradiction,
  kPending  // somebody else has not answered (payment's provider): ask again
};
inline constexpr std::array kAnswers = {
    Answer::kPrepared,   Answer::kRefused,       Answer::kCommitted, Answer::kAborted,
    Answer::kStaleFence, Answer::kContradiction, Answer::kPending};

std::string_view name_of(Ask ask);
std::string_view name_of(Answer answer);

struct OrderAnswer {
  std::string order_id;
  Answer answer = Answer::kContradiction;
  std::string reason;
  // After the reply's send event. Without a row (stale fence, unknown order) nothing is recorded:
  // the clock is empty and there are no events.
  causality::VectorClock clock;
  std::vector<causality::Event> events;
};

// InvalidArgument for what no coordinator sends: a fence that is no term, too many orders, one that
// is named twice or has no id. What the orders say is each participant's to judge.
absl::Status check_call(uint64_t fence, const std::vector<std::string_view>& order_ids);

}  // namespace bookstore::participant
