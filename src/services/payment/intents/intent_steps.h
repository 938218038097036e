#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "payment/calls.h"
#include "payment/provider.h"

// The sequences of provider calls that authorise, capture or cancel an order's PaymentIntent
// (docs/protocol.md A1 to A4, A7). Each function is determined by its arguments and the provider's
// responses, and does no other I/O. It may be repeated at any time, also concurrently. An error
// status means that the outcome is unknown.
namespace bookstore::payment {

enum class AuthorisationStatus : uint8_t {
  kPending,
  kActionRequired,
  kAuthorised,
  kDeclined,
  kUnavailable,  // The provider rejected the request, or the payment has been aborted.
};
struct Authorisation {
  AuthorisationStatus status = AuthorisationStatus::kPending;
  std::string decline_code = {};   // For kDeclined.
  std::string client_secret = {};  // For kActionRequired. Never store or log it.
};

// The decline code of a hold whose amount, currency or payment method is not the order's.
inline constexpr std::string_view kHoldDiffers = "hold_differs";
// The reason of a step result without an outcome: the intent was captured outside the shop, and
// the step stays open until that capture is fully refunded.
inline constexpr std::string_view kForeignCapture = "foreign_capture";

struct AuthoriseTask {
  NewPaymentIntent payment;
  std::string intent_id;  // Empty if none is stored yet.
};
// Makes the id of a new intent durable, as store_intent_id() in intent_calls.h does, and returns
// that function's result.
using StoreIntentId = std::function<absl::StatusOr<std::string>(const std::string& intent_id)>;

// Creates the intent unless its id is stored, and confirms it unless it is confirmed. kAuthorised
// means that the provider holds the order's amount on the order's card; the caller must record
// that with finish_authorise() before it reports it.
absl::StatusOr<Authorisation> run_authorise_intent(Provider& provider, const AuthoriseTask& task,
                                                   const StoreIntentId& store, IntentCall call);

// Captures (kCapture) or cancels (kCancelAndVoid) the intent of `task`, and returns the results to
// write to payment.ledger. A retry reads the intent first. `try_id` must be unique: it is part of
// the idempotency keys, because the provider would replay a stored error for a repeated key.
absl::StatusOr<std::vector<StepResult>> run_intent_task(Provider& provider,
                                                        const std::string& order_id,
                                                        const ProviderTask& task,
                                                        std::string_view try_id,
                                                        base::Deadline deadline);

// Returns true if `step_results` report a capture that was made outside the shop.
bool has_foreign_capture(const std::vector<StepResult>& step_results);

}  // namespace bookstore::payment
