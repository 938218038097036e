#include "orders/key_decision.h"

#include <algorithm>

#include "base/check.h"
#include "orders/order.h"

namespace bookstore::orders {
namespace {

constexpr base::DurationMs kAskAgainMs = 1'000;

KeyDecision decide_received(const FoundKey& found) {
  if (found.lease_left_ms > 0) return {KeyVerdict::kInProgress, ask_again_ms(found.lease_left_ms)};
  if (found.same_form) return {KeyVerdict::kRetake};
  return {KeyVerdict::kSupersede, 0, found.refusals};
}

KeyDecision decide_submitting_row(const FoundKey& found) {
  // The approver of a review submits the order. The shopper already received a 202, which is
  // replayed.
  if (found.was_in_review) return {found.same_form ? KeyVerdict::kReplay : KeyVerdict::kReused};
  if (found.same_form) return {KeyVerdict::kAskExecutor, found.lease_left_ms};
  // It is not yet known whether the first request led to a purchase.
  return {KeyVerdict::kInProgress, ask_again_ms(std::max(found.lease_left_ms, kAskAgainMs))};
}

// Handles an order that ended without a purchase. Its state is terminal, so the key is safe to
// reuse.
KeyDecision decide_refused(const FoundKey& found) {
  const bool verdict = found.state == State::kFailed || is_verdict(found.reason);
  if (!verdict) return {KeyVerdict::kTryAgain, 0, found.refusals};
  const bool just_now = found.ended_ago_ms >= 0 && found.ended_ago_ms < kRefusalReplayedMs;
  if (found.same_form && just_now && !found.names_security_code) return {KeyVerdict::kReplay};
  if (found.refusals + 1 >= kRefusalsMax) return {KeyVerdict::kTooManyTries};
  return {KeyVerdict::kTryAgain, 0, found.refusals + 1};
}

}  // namespace

KeyDecision decide_key(const std::optional<FoundKey>& found) {
  if (!found.has_value()) return {KeyVerdict::kNew};
  switch (found->state) {
    case State::kReceived:
      return decide_received(*found);
    case State::kSubmitting:
      return decide_submitting_row(*found);
    case State::kRejected:
    case State::kFailed:
      return decide_refused(*found);
    case State::kInReview:
    case State::kAccepted:
    case State::kExecuting:
    case State::kCompleted:
    case State::kNeedsAttention:
    case State::kCanceled:
      return {found->same_form ? KeyVerdict::kReplay : KeyVerdict::kReused};
  }
  BOOKSTORE_CHECK(false, "state ", static_cast<int>(found->state));
  return {KeyVerdict::kReused};
}

KeyReport report_key(const std::optional<FoundKey>& found) {
  if (!found.has_value()) return KeyReport::kNothing;
  switch (found->state) {
    case State::kReceived:
      return found->lease_left_ms > 0 ? KeyReport::kInProgress : KeyReport::kNothing;
    case State::kSubmitting:
      return found->was_in_review ? KeyReport::kOrder : KeyReport::kInProgress;
    case State::kRejected:
      if (found->was_in_review) return KeyReport::kOrder;  // The shopper received a 202.
      return is_verdict(found->reason) ? KeyReport::kRefused : KeyReport::kNothing;
    case State::kInReview:
    case State::kAccepted:
    case State::kExecuting:
    case State::kCompleted:
    case State::kFailed:
    case State::kNeedsAttention:
    case State::kCanceled:
      break;
  }
  return KeyReport::kOrder;
}

base::DurationMs ask_again_ms(base::DurationMs lease_left_ms) {
  return std::min(lease_left_ms, kAskAgainMs);
}

SubmittingVerdict decide_submitting(ExecutorSays says, base::DurationMs lease_left_ms) {
  switch (says) {
    case ExecutorSays::kKnown:
      return SubmittingVerdict::kReplay;
    case ExecutorSays::kUnreachable:
      return SubmittingVerdict::kOutcomeUnknown;
    case ExecutorSays::kUnknown:
      return lease_left_ms > 0 ? SubmittingVerdict::kInProgress : SubmittingVerdict::kTakeOver;
  }
  BOOKSTORE_CHECK(false, "executor lookup ", static_cast<int>(says));
  return SubmittingVerdict::kOutcomeUnknown;
}

}  // namespace bookstore::orders
