#pragma once

#include <string>

#include "causality/recorder.h"
#include "checkout/api/response.h"
#include "checkout/validation/step_runner.h"
#include "contracts/methods.h"
#include "orders/store.h"

namespace bookstore::checkout {

// The decision on a validated order: the row update, the HTTP response and, if the new state is
// `submitting`, the request for the executor.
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
  base::WallMs accept_before_ms = 0;  // On the executor's clock.
  std::string customer_token;         // Returned to the shopper; never stored.
  std::string trace_id;
};

// Turns the validation result into a decision and records the new state as an event in `recorder`.
// Does no I/O.
CheckoutDecision decide(const DecisionInput& order, causality::Recorder& recorder);

}  // namespace bookstore::checkout
