#pragma once

#include <string>

#include "causality/recorder.h"
#include "checkout/api/response.h"
#include "checkout/validation/step_runner.h"
#include "contracts/methods.h"
#include "orders/store.h"

namespace bookstore::checkout {

// The decision on a validated order: the row update, the HTTP response and, if the new state is
// `submitting`, the request that hands the order to the executor for stock reservation and payment.
struct CheckoutDecision {
  orders::Outcome outcome;
  Response response;
  contracts::executor::SubmitRequest submit;
};

// Input of decide(). The references must stay valid during the call.
struct DecisionInput {
  const orders::LeasedOrder& order;
  const ValidationReport& validation;
  orders::ShippingClass shipping_class = orders::ShippingClass::kStandard;
  // Latest time at which the executor may accept the order, in cluster time.
  base::WallMs accept_before_ms = 0;
  std::string customer_token;  // The shopper's bearer token. Returned, but never stored.
  std::string trace_id;
  // Stored in the Submit, so that the execution joins the trace even after a takeover.
  std::string traceparent = {};
  // Positive if the card is a payment method, which must be authorised within this time.
  base::DurationMs payment_timeout_ms = 0;
};

// Turns the validation result into a decision and records the new state as an event in `recorder`.
// An accepted order becomes `submitting`, one that needs review `in_review`, and one that was
// rejected or could not be checked `rejected`. With a payment method, `awaiting_payment` precedes
// the first two. Does no I/O.
CheckoutDecision decide(const DecisionInput& input, causality::Recorder& recorder);

}  // namespace bookstore::checkout
