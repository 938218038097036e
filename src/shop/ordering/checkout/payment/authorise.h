#pragma once

#include <optional>

#include "absl/status/statusor.h"
#include "checkout/context.h"
#include "checkout/payment/payment_check.h"
#include "orders/payment/awaiting_orders.h"
#include "orders/payment/payment_decision.h"

// The steps that move an order out of the state awaiting_payment. They block, and any number of
// threads and processes may run them for one order at once.
namespace bookstore::checkout {

// Returns the failure policy's timeout for one call of Authorise.
base::DurationMs authorise_timeout_ms(const Context& context);

// Calls Payment.Authorise. `check` is the shopper's status request, or null for a call under the
// lease.
absl::StatusOr<contracts::payment::AuthoriseReply> call_authorise(
    Context& context, const orders::AwaitingOrder& order, const PaymentCheck* check,
    base::Deadline deadline);

orders::PaymentDecision decide_payment(
    const orders::AwaitingOrder& order,
    const absl::StatusOr<contracts::payment::AuthoriseReply>& reply);

struct EndedWait {
  bool won = false;  // False if the order had already left the state.
  // Set if the order is now `submitting`. The caller submits it.
  std::optional<orders::TakenOverOrder> to_submit = {};
};
// Stores `decision`, which must leave the state. After an error it may or may not be stored.
absl::StatusOr<EndedWait> end_wait(Context& context, const orders::AwaitingOrder& order,
                                   const orders::PaymentDecision& decision,
                                   base::Deadline deadline);

}  // namespace bookstore::checkout
