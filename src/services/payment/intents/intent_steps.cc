#include "payment/intents/intent_steps.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "payment/calls.h"
#include "payment/intents/intent_operations.h"

namespace bookstore::payment {
namespace {

using ResponseKind = IntentResponse::Kind;
using StepResults = std::vector<StepResult>;

// A client that has the client secret can confirm the intent with another card (A3).
bool is_our_hold(const PaymentIntent& intent, const money::Money& amount,
                 const std::string& payment_method_id) {
  return intent.status == IntentStatus::kRequiresCapture && intent.amount == amount &&
         intent.capturable_minor == amount.minor && intent.payment_method_id == payment_method_id;
}

Authorisation declined_with(std::string_view code) {
  return {AuthorisationStatus::kDeclined, std::string(code.empty() ? "card_declined" : code)};
}

Authorisation authorisation_from(const PaymentIntent& intent, const NewPaymentIntent& payment) {
  switch (intent.status) {
    case IntentStatus::kRequiresConfirmation:
    case IntentStatus::kProcessing:
      return {AuthorisationStatus::kPending};
    case IntentStatus::kRequiresAction:
      return {AuthorisationStatus::kActionRequired, "", intent.client_secret};
    case IntentStatus::kRequiresPaymentMethod:
      return declined_with(intent.decline_code);
    case IntentStatus::kRequiresCapture:
      if (is_our_hold(intent, payment.amount, payment.payment_method_id))
        return {AuthorisationStatus::kAuthorised};
      return declined_with(kHoldDiffers);
    case IntentStatus::kSucceeded:
    case IntentStatus::kCanceled:
      break;
  }
  return {AuthorisationStatus::kUnavailable};
}

// The provider replays a failed response for the same key, so a retry would not change it.
Authorisation authorisation_from_failure(const IntentResponse& response) {
  if (response.kind == ResponseKind::kDeclined) return declined_with(response.code);
  return {AuthorisationStatus::kUnavailable};
}

absl::StatusOr<Authorisation> confirm_stored_intent(Provider& provider, const std::string& id,
                                                    const NewPaymentIntent& payment,
                                                    IntentCall call) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const IntentResponse response,
      provider.confirm_intent(id, step_key(payment.order_id, "confirm"), call));
  if (response.kind == ResponseKind::kOk) return authorisation_from(response.intent, payment);
  BOOKSTORE_ASSIGN_OR_RETURN(const PaymentIntent intent, provider.read_intent(id, call));
  const bool no_effect =
      intent.status == IntentStatus::kRequiresConfirmation ||
      (intent.status == IntentStatus::kRequiresPaymentMethod && intent.decline_code.empty());
  return no_effect ? authorisation_from_failure(response) : authorisation_from(intent, payment);
}

// One try to capture or cancel an intent.
class Settlement {
 public:
  Settlement(Provider& provider, const std::string& order_id, const ProviderTask& task,
             std::string_view try_id, base::Deadline deadline)
      : provider_(provider),
        task_(task),
        keys_(step_keys(order_id)),
        key_suffix_(absl::StrCat(":", std::string(try_id))),
        call_{deadline, Priority::kSettlement} {}

  absl::StatusOr<StepResults> capture() {
    if (task_.intent_id.empty())  // Only a repair after a restore can leave such a row.
      return StepResults{{keys_.capture, Outcome::kDeclined, "not_authorised"}};
    if (task_.is_retry) {
      BOOKSTORE_ASSIGN_OR_RETURN(const PaymentIntent intent, read());
      if (has_ended(intent) || intent.status == IntentStatus::kProcessing)
        return capture_results(intent);
      if (!is_our_hold(intent, task_.amount, task_.payment_method_id)) return give_up_capture();
    }
    BOOKSTORE_ASSIGN_OR_RETURN(
        const IntentResponse response,
        provider_.capture_intent(task_.intent_id, keys_.capture + key_suffix_, call_));
    if (response.kind == ResponseKind::kDeclined) return give_up_capture();
    BOOKSTORE_ASSIGN_OR_RETURN(const PaymentIntent intent, intent_after(response));
    BOOKSTORE_ASSIGN_OR_RETURN(StepResults results, capture_results(intent));
    // This request made the capture, so the provider has changed the amount (E6).
    if (response.kind == ResponseKind::kOk && has_foreign_capture(results)) {
      results = {{keys_.capture, Outcome::kAmountMismatch,
                  absl::StrCat("approved ", intent.received_minor, " ", intent.amount.currency,
                               " instead")}};
    }
    return results;
  }

  absl::StatusOr<StepResults> cancel() {
    // An intent without a stored id is never confirmed (A1).
    if (task_.intent_id.empty()) return released(Outcome::kNotNeeded, "");
    if (task_.is_retry) {
      BOOKSTORE_ASSIGN_OR_RETURN(const PaymentIntent intent, read());
      if (has_ended(intent)) return cancel_results(intent);
    }
    BOOKSTORE_ASSIGN_OR_RETURN(const PaymentIntent intent, send_cancel());
    return cancel_results(intent);
  }

 private:
  static bool has_ended(const PaymentIntent& intent) {
    return intent.status == IntentStatus::kSucceeded || intent.status == IntentStatus::kCanceled;
  }
  absl::StatusOr<PaymentIntent> read() { return provider_.read_intent(task_.intent_id, call_); }
  // A failed response proves nothing about the intent (A2).
  absl::StatusOr<PaymentIntent> intent_after(const IntentResponse& response) {
    if (response.kind == ResponseKind::kOk) return response.intent;
    return read();
  }
  absl::StatusOr<PaymentIntent> send_cancel() {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const IntentResponse response,
        provider_.cancel_intent(task_.intent_id, keys_.cancel + key_suffix_, call_));
    return intent_after(response);
  }
  // A delayed capture could still succeed until the intent is canceled (A7).
  absl::StatusOr<StepResults> give_up_capture() {
    BOOKSTORE_ASSIGN_OR_RETURN(const PaymentIntent intent, send_cancel());
    return capture_results(intent);
  }

  absl::StatusOr<StepResults> capture_results(const PaymentIntent& intent) const {
    if (!has_ended(intent)) return absl::UnavailableError("the provider has not captured the hold");
    if (intent.status == IntentStatus::kCanceled)
      return StepResults{{keys_.capture, Outcome::kDeclined, "expired_authorisation"}};
    if (is_fully_refunded(intent))
      return StepResults{{keys_.capture, Outcome::kDeclined, "refunded"}};
    if (money::Money{intent.amount.currency, intent.received_minor} != task_.amount)
      return StepResults{{keys_.capture, Outcome::kUnknown, std::string(kForeignCapture)}};
    return StepResults{{keys_.capture, Outcome::kApproved, ""}};
  }

  absl::StatusOr<StepResults> cancel_results(const PaymentIntent& intent) const {
    if (!has_ended(intent))
      return absl::UnavailableError("the provider has not canceled the intent");
    if (intent.status == IntentStatus::kCanceled) return released(Outcome::kClosed, "");
    if (is_fully_refunded(intent)) return released(Outcome::kApproved, "refunded");
    return StepResults{{keys_.cancel, Outcome::kUnknown, std::string(kForeignCapture)}};
  }

  // Canceling an intent also releases its hold, so the void needs no call of its own.
  StepResults released(Outcome authorisation, const std::string& reason) const {
    const bool voided = task_.held && authorisation == Outcome::kClosed;
    return {{keys_.authorise, authorisation, ""},
            {keys_.cancel, Outcome::kClosed, reason},
            {keys_.void_, voided ? Outcome::kApproved : Outcome::kNotNeeded, ""}};
  }

  Provider& provider_;
  const ProviderTask& task_;
  const StepKeys keys_;
  const std::string key_suffix_;
  const IntentCall call_;
};

}  // namespace

absl::StatusOr<Authorisation> run_authorise_intent(Provider& provider, const AuthoriseTask& task,
                                                   const StoreIntentId& store, IntentCall call) {
  const NewPaymentIntent& payment = task.payment;
  std::string id = task.intent_id;
  if (id.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const IntentResponse created,
        provider.create_intent(payment, step_key(payment.order_id, "create"), call));
    if (created.kind != ResponseKind::kOk) return authorisation_from_failure(created);
    BOOKSTORE_ASSIGN_OR_RETURN(id, store(created.intent.id));
    // A concurrent call has authorised or aborted the payment. The next call finds out which.
    if (id.empty()) return Authorisation{AuthorisationStatus::kPending};
    if (id == created.intent.id) return confirm_stored_intent(provider, id, payment, call);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const PaymentIntent intent, provider.read_intent(id, call));
  if (intent.status != IntentStatus::kRequiresConfirmation)
    return authorisation_from(intent, payment);
  return confirm_stored_intent(provider, id, payment, call);
}

absl::StatusOr<std::vector<StepResult>> run_intent_task(Provider& provider,
                                                        const std::string& order_id,
                                                        const ProviderTask& task,
                                                        std::string_view try_id,
                                                        base::Deadline deadline) {
  Settlement settlement(provider, order_id, task, try_id, deadline);
  return task.action == ProviderAction::kCapture ? settlement.capture() : settlement.cancel();
}

bool has_foreign_capture(const std::vector<StepResult>& step_results) {
  return std::ranges::any_of(
      step_results, [](const StepResult& result) { return result.reason == kForeignCapture; });
}

}  // namespace bookstore::payment
