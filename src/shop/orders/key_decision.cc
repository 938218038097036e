#include "orders/key_decision.h"

#include <algorithm>

#include "base/check.h"
#include "orders/order.h"

namespace bookstore::orders {
namespace {

constexpr base::DurationMs kInProgressRetryMs = 1'000;

KeyDecision decide_received(const FoundKey& found) {
  if (found.lease_left_ms > 0)
    return {KeyAction::kInProgress, in_progress_retry_ms(found.lease_left_ms)};
  if (found.same_request) return {KeyAction::kRetake};
  return {KeyAction::kSupersede, 0, found.rejections};
}

// Handles an order that ended without a purchase. Its state is terminal, so the key is safe to
// reuse.
KeyDecision decide_rejected(const FoundKey& found) {
  const bool verdict = found.state == State::kFailed || is_business_rejection(found.reason);
  if (!verdict) return {KeyAction::kTryAgain, 0, found.rejections};
  const bool recent = found.ended_ago_ms >= 0 && found.ended_ago_ms < kRejectionReplayMs;
  if (found.same_request && recent && !found.rejected_security_code) return {KeyAction::kReplay};
  if (found.rejections + 1 >= kRejectionsMax) return {KeyAction::kTooManyTries};
  return {KeyAction::kTryAgain, 0, found.rejections + 1};
}

// A lost charge takes precedence over the key's current order, unless that order is a purchase.
bool is_lost(const FoundKey& found) {
  const bool purchase = found.state == State::kCompleted ||
                        (found.state != State::kReceived && !terminal(found.state));
  return found.lost_charge && !purchase;
}

}  // namespace

KeyDecision decide_key(const std::optional<FoundKey>& found) {
  if (!found.has_value()) return {KeyAction::kNew};
  if (is_lost(*found)) return {KeyAction::kLost};
  switch (found->state) {
    case State::kReceived:
      return decide_received(*found);
    case State::kRejected:
    case State::kFailed:
      return decide_rejected(*found);
    case State::kAwaitingPayment:
      return {found->same_request ? KeyAction::kReplay : KeyAction::kPaymentInProgress};
    case State::kSubmitting:
    case State::kInReview:
    case State::kAccepted:
    case State::kExecuting:
    case State::kCompleted:
    case State::kNeedsAttention:
    case State::kCanceled:
      return {found->same_request ? KeyAction::kReplay : KeyAction::kReused};
  }
  BOOKSTORE_CHECK(false, "state ", static_cast<int>(found->state));
  return {KeyAction::kReused};
}

KeyStatus key_status(const std::optional<FoundKey>& found) {
  if (!found.has_value()) return KeyStatus::kNoPurchase;
  if (is_lost(*found)) return KeyStatus::kLost;
  switch (found->state) {
    case State::kReceived:
      return found->lease_left_ms > 0 ? KeyStatus::kInProgress : KeyStatus::kNoPurchase;
    case State::kRejected:
      if (found->acknowledged) return KeyStatus::kOrder;  // The shopper received a 202.
      return is_business_rejection(found->reason) ? KeyStatus::kRejected : KeyStatus::kNoPurchase;
    case State::kAwaitingPayment:
    case State::kInReview:
    case State::kSubmitting:
    case State::kAccepted:
    case State::kExecuting:
    case State::kCompleted:
    case State::kFailed:
    case State::kNeedsAttention:
    case State::kCanceled:
      break;
  }
  return KeyStatus::kOrder;
}

base::DurationMs in_progress_retry_ms(base::DurationMs lease_left_ms) {
  return std::min(lease_left_ms, kInProgressRetryMs);
}

}  // namespace bookstore::orders
