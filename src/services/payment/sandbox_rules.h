#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "payment/provider.h"

// The rules by which the sandbox changes a PaymentIntent. They follow Stripe's
// (https://docs.stripe.com/payments/paymentintents/lifecycle, https://docs.stripe.com/testing).
// The payment README lists the test payment methods. All functions are pure.
namespace bookstore::payment {

// A fault to inject into one step of a payment. Becomes a row of sandbox.fault; `kind` is the
// stored name of a FaultKind (sandbox_faults.h), such as "lost_before".
struct Fault {
  std::string_view step;
  std::string_view kind;
  int calls = 1;  // Number of calls affected.
  base::DurationMs delay_ms = 0;
};

// Validates a card as of `now_ms` and returns a decline code, or the test payment method that
// behaves like it, followed by `suffix`. The sandbox therefore stores no card numbers.
TokeniseResponse tokenise_card(const Card& card, std::string_view cvc, base::WallMs now_ms,
                               std::string_view suffix);
// Returns the faults of a payment method pm_card_visa_faultNN, which the card number
// 4000 0099 NNxx xxxx becomes. Empty for any other.
std::vector<Fault> faults_of(std::string_view payment_method_id);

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
