#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "base/clock.h"
#include "base/ids.h"
#include "crypto/secret.h"

// Verifies and reads the events that Stripe sends to a webhook (https://docs.stripe.com/webhooks).
// No I/O.
namespace bookstore::orchestrator {

inline constexpr base::DurationMs kStripeSignatureToleranceMs = 300'000;

enum class StripeSignature { kValid, kInvalid, kExpired };

// Checks the header Stripe-Signature, "t=SECONDS,v1=HEX,…". It is valid if any v1 is the
// HMAC-SHA256 of "SECONDS.BODY" under any of `secrets`, and SECONDS is within the tolerance of
// `now_ms`. Only a correctly signed event can be kExpired. Signatures are compared in constant
// time.
StripeSignature check_stripe_signature(std::string_view header, std::string_view body,
                                       std::span<const crypto::Secret> secrets,
                                       base::WallMs now_ms);

// Returns the order id in the metadata of an event about a PaymentIntent. Returns nullopt for any
// other event, and for one whose `livemode` differs from `live`.
std::optional<base::OrderId> order_of_stripe_event(std::string_view body, bool live);

}  // namespace bookstore::orchestrator
