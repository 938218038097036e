#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.h"
#include "orders/state.h"

// What a request with an Idempotency-Key may do, given what the database knows of the key. A key
// protects a purchase, not a refusal: under a key that sold something nothing is ever bought again,
// under one that sold nothing the shopper may try again, with the same form or a corrected one.
namespace bookstore::orders {

// The key's record and its order, read in one statement.
struct FoundKey {
  bool same_form = false;  // as the one that made the order, but for the security code
  State state = State::kReceived;
  std::string reason;
  bool was_in_review = false;
  base::DurationMs lease_left_ms = 0;  // by the database's clock; 0: lapsed
  base::DurationMs ended_ago_ms = 0;   // since the row last moved; below 0 when the clock went back
  // The refusal is about the security code, which is kept nowhere: the same form may have another.
  bool names_security_code = false;
  int32_t refusals = 0;  // how many orders before this one ended in a verdict under the key
};

enum class KeyVerdict {
  kNew,           // nobody has used it
  kTryAgain,      // its order bought nothing and never will: a new order takes the key over
  kSupersede,     // another form, and nobody works on the old one: that order ends, as above
  kReused,        // 422 key_reused: it has bought something else
  kInProgress,    // 409 in_progress with Retry-After
  kRetake,        // attempt + 1: same order id and prices, checked again from the start
  kReplay,        // the stored answer, byte for byte
  kAskExecutor,   // the outcome is durable, whether the executor has it is not known here
  kTooManyTries,  // 429: ten verdicts under one key
};
struct KeyDecision {
  KeyVerdict verdict;
  base::DurationMs retry_after_ms = 0;  // kInProgress
  int32_t refusals = 0;                 // kTryAgain, kSupersede: of the new order's record
};
KeyDecision decide_key(const std::optional<FoundKey>& found);

// The same for who only asks what became of a key, because the answer got lost.
enum class KeyReport {
  kNothing,     // nothing was ordered and nobody works on it: the form may be sent again
  kInProgress,  // ask again soon
  kRefused,     // by a verdict on the form: the stored answer says which
  kOrder,       // there is an order; its state says what became of it
};
KeyReport report_key(const std::optional<FoundKey>& found);

// So long the same form hears a refusal again: a double click, an answer that was lost.
inline constexpr base::DurationMs kRefusalReplayedMs = 10'000;
inline constexpr int32_t kRefusalsMax = 10;

// How soon a request that is in progress may be asked about again: a live attempt is through by
// then, one that died is taken over when its lease is.
base::DurationMs ask_again_ms(base::DurationMs lease_left_ms);

// The second half for kAskExecutor.
enum class ExecutorSays { kKnown, kUnknown, kUnreachable };
enum class SubmittingVerdict {
  kReplay,
  kInProgress,      // its own attempt is still at it
  kTakeOver,        // attempt + 1, submit the stored bytes again
  kOutcomeUnknown,  // 503 outcome_unknown
};
SubmittingVerdict decide_submitting(ExecutorSays says, base::DurationMs lease_left_ms);

}  // namespace bookstore::orders
