#include "payment/intents/intent_operations.h"

#include "payment/calls.h"

namespace bookstore::payment {

bool is_fully_refunded(const PaymentIntent& intent) {
  return intent.status == IntentStatus::kSucceeded && intent.received_minor > 0 &&
         intent.refunded_minor >= intent.received_minor;
}

std::vector<ProviderOperation> operations_of(const PaymentIntent& intent,
                                             const std::string& order_id,
                                             const std::string& key_hash, base::WallMs created_ms) {
  if (intent.status == IntentStatus::kRequiresConfirmation) return {};
  const bool captured = intent.status == IntentStatus::kSucceeded;
  const bool approved = captured || intent.status == IntentStatus::kRequiresCapture;
  const bool closed = intent.status == IntentStatus::kCanceled;
  const char* const unapproved = closed ? "closed" : "open";
  std::vector<ProviderOperation> operations = {{.key = step_key(order_id, kAuthoriseStep),
                                                .kind = std::string(kAuthoriseStep),
                                                .outcome = approved ? "approved" : unapproved,
                                                .reason = "",
                                                .amount = intent.amount,
                                                .closed = closed,
                                                .key_hash = key_hash,
                                                .created_ms = created_ms,
                                                .intent_id = intent.id}};
  if (captured) {
    operations.push_back({.key = step_key(order_id, kCaptureStep),
                          .kind = std::string(kCaptureStep),
                          .outcome = "approved",
                          .reason = is_fully_refunded(intent) ? "refunded" : "",
                          .amount = {intent.amount.currency, intent.received_minor},
                          .key_hash = "",
                          .created_ms = created_ms,
                          .intent_id = intent.id});
  }
  return operations;
}

}  // namespace bookstore::payment
