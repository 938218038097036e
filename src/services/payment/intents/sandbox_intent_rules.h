#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.h"
#include "payment/intents/intent_provider.h"

// The rules by which the sandbox changes a PaymentIntent. They follow Stripe's
// (https://docs.stripe.com/payments/paymentintents/lifecycle, https://docs.stripe.com/testing).
// The payment README lists the test payment methods. All functions are pure.
namespace bookstore::payment {

// Returns the card of a test payment method, or nullopt if `id` is none. It is valid at `now_ms`.
std::optional<PaymentMethod> sandbox_payment_method(const std::string& id, base::WallMs now_ms);

// Returns a new unconfirmed intent with the given id, or kInvalid.
IntentResponse create_sandbox_intent(const NewPaymentIntent& request, const std::string& id);
std::string sandbox_client_secret(const std::string& intent_id);

// Returns the parameters of a creation as text, to compare two requests with the same key.
std::string describe_creation(const NewPaymentIntent& request);
// Returns the response to a request whose idempotency key was used for another request.
IntentResponse reused_key_response();

enum class IntentRequest : uint8_t { kConfirm, kCapture, kCancel, kPassChallenge, kFailChallenge };
// Executes `request` on `intent` and returns the response. A request that the intent's status does
// not allow is kInvalid and changes nothing.
IntentResponse apply_sandbox_request(IntentRequest request, PaymentIntent& intent);
// Declines the pending confirmation or challenge of `intent` with `decline_code`.
IntentResponse decline_sandbox_intent(std::string decline_code, PaymentIntent& intent);

}  // namespace bookstore::payment
