#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.h"
#include "orders/state.h"

// Decides how to handle a checkout request, given the stored state of its Idempotency-Key. A key
// that led to a purchase never creates another order. A key that did not may be retried with the
// same or a corrected request. These are pure functions, used by the checkout module.
//
// A lease is one request's time-limited right to process an order; taking over an expired lease
// increments the order's attempt number. A business rejection is one for the request's content,
// such as a declined card, and not for an outage.
namespace bookstore::orders {

// The state of a used key and its order, read in one statement.
struct FoundKey {
  bool same_request = false;  // The request matches the order's, ignoring the security code.
  State state = State::kReceived;
  std::string reason;
  // The order has passed the checks, so the shopper may have received a 202.
  bool acknowledged = false;
  base::DurationMs lease_left_ms = 0;  // By the database clock. 0: expired.
  base::DurationMs ended_ago_ms = 0;  // Since the last row update. Negative if the clock went back.
  // The rejection concerns the security code. The code is never stored, so a matching request may
  // contain a corrected one.
  bool rejected_security_code = false;
  int32_t rejections = 0;  // Earlier orders under this key that failed or had a business rejection.
  // A lost order was charged under this key. If the key has no order, the other fields are unset.
  bool lost_charge = false;
};

enum class KeyAction {
  kNew,                // The key is unused.
  kTryAgain,           // The order ended without a purchase. A new order takes over the key.
  kSupersede,          // Different request, expired lease: reject the old order, then as kTryAgain.
  kReused,             // 422 key_reused: the key was used for a different purchase.
  kInProgress,         // 409 in_progress with Retry-After
  kRetake,             // Validate the same order again as attempt + 1, at the same prices.
  kReplay,             // Return the stored rejection or the order (docs/protocol.md C4).
  kTooManyTries,       // 429: kRejectionsMax business rejections or failed orders under this key.
  kLost,               // 409 order_lost
  kPaymentInProgress,  // 409 payment_in_progress: a different request, while the order awaits
                       // payment.
};
struct KeyDecision {
  KeyAction action;
  base::DurationMs retry_after_ms = 0;  // For kInProgress.
  int32_t rejections = 0;  // For kTryAgain and kSupersede: the count to store with the key.
};
// `found` is empty if the key is unused.
KeyDecision decide_key(const std::optional<FoundKey>& found);

// The status of a key, for a client that lost the response and only wants to look it up.
enum class KeyStatus {
  kNoPurchase,  // Nothing was ordered or is in progress. The request may be sent again.
  kInProgress,  // Retry shortly.
  kRejected,    // Business rejection. The stored response has the details.
  kOrder,       // An order exists. See its state.
  kLost,        // The shopper was charged for an order that the shop cannot complete.
};
KeyStatus key_status(const std::optional<FoundKey>& found);

// For this long after a business rejection, an identical request gets the stored response again.
// This covers double clicks and lost responses.
inline constexpr base::DurationMs kRejectionReplayMs = 10'000;
inline constexpr int32_t kRejectionsMax = 10;

// Returns the Retry-After delay for an order in progress: one second, in which a live attempt
// normally finishes, or the remaining lease if that is shorter.
base::DurationMs in_progress_retry_ms(base::DurationMs lease_left_ms);

}  // namespace bookstore::orders
