#pragma once

#include <string>

#include "causality/recorder.h"
#include "checkout/api/response.h"
#include "checkout/validation/step_runner.h"
#include "contracts/methods.h"
#include "orders/store.h"

namespace bookstore::checkout {

// The decision on a validated order: the row update and the HTTP response.
struct CheckoutDecision {
  orders::Outcome outcome;
  Response response;
  orders::Order order;  // As shown in the response, unless it is rejected.
};

// Input of decide(). The references must stay valid during the call.
struct DecisionInput {
  const orders::LeasedOrder& order;
  const ValidationReport& validation;
  orders::ShippingClass shipping_class = orders::ShippingClass::kStandard;
  std::string customer_token;  // The shopper's bearer token. Returned, but never stored.
  std::string trace_id;
  // Stored in the Submit, so that the execution joins the trace even after a takeover.
  std::string traceparent = {};
  // The card must be authorised within this time.
  base::DurationMs payment_timeout_ms = 0;
};

// Turns the validation result into a decision and records the new state as an event in `recorder`.
// An order that has passed or needs a review becomes `awaiting_payment`, and any other `rejected`.
// Does no I/O.
CheckoutDecision decide(const DecisionInput& input, causality::Recorder& recorder);

}  // namespace bookstore::checkout
