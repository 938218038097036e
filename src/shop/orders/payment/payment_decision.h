#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "orders/state.h"

// Decides what follows for an order in the state awaiting_payment (docs/protocol.md A4, A8, A9).
// Pure functions, shared with the model checker.
namespace bookstore::orders {

// The result of Payment.Authorise. A call that failed or timed out counts as kPending.
enum class Authorisation : uint8_t {
  kPending,
  kActionRequired,
  kAuthorised,
  kDeclined,
  kUnavailable,  // Final, but not the card's fault.
};

struct PaymentFacts {
  Authorisation authorisation = Authorisation::kPending;
  std::string_view decline_code = {};  // For kDeclined, as the provider reported it.
  bool needs_review = false;           // The result of the checks, stored with the order.
  bool expired = false;                // `pay_until` had passed before the call began.
};

struct PaymentDecision {
  State to = State::kAwaitingPayment;  // Or submitting, in_review or rejected.
  std::string reason = {};             // Only if rejected. A buyer may see it (C6).
  bool card_declined = false;          // The rejection must be reported to fraud detection.
};

// A final result takes precedence over expiry, so a shopper who has paid in time keeps the order.
PaymentDecision decide_payment(const PaymentFacts& facts);

// Returns the pause after the order's `calls`-th call of Authorise: 1 s, doubling to 30 s.
base::DurationMs payment_poll_delay_ms(int64_t calls);

}  // namespace bookstore::orders
