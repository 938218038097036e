#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "crypto/secret.h"
#include "ids/ids.h"

// Verifies and reads the events that Stripe sends to a webhook (https://docs.stripe.com/webhooks).
// No I/O.
namespace bookstore::order_routes {

inline constexpr base::DurationMs kStripeSignatureToleranceMs = 300'000;

enum class StripeSignature { kValid, kInvalid, kExpired };

// Checks the header Stripe-Signature, "t=SECONDS,v1=HEX,…". It is valid if any v1 is the
// HMAC-SHA256 of "SECONDS.BODY" under any of `secrets`, and SECONDS is within the tolerance of
// `now_ms`. Only a correctly signed event can be kExpired. Signatures are compared in constant
// time.
StripeSignature check_stripe_signature(std::string_view header, std::string_view body,
                                       std::span<const crypto::Secret> secrets,
                                       base::WallMs now_ms);

// What an event is about. At most one member is set.
struct StripeEvent {
  std::optional<ids::OrderId> order_id = {};  // From the metadata of a PaymentIntent.
  std::string refunded_intent_id = {};        // The PaymentIntent of a refund or a dispute.
};

// Returns an empty result for any other event, and for one whose `livemode` differs from `live`.
StripeEvent read_stripe_event(std::string_view body, bool live);

}  // namespace bookstore::order_routes
