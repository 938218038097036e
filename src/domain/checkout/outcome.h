#pragma once

#include <string>

#include "causality/recorder.h"
#include "checkout/api/response.h"
#include "checkout/validation/step_runner.h"
#include "contracts/methods.h"
#include "orders/store.h"

namespace bookstore::checkout {

// What the checks of an order come to: its row, the answer, and what the executor gets if it is
// `submitting`.
struct Decided {
  orders::Outcome outcome;
  Answer answer;
  contracts::executor::SubmitRequest submit;
};

struct ToDecide {
  const orders::Held& order;
  const Checked& checked;
  orders::ShippingClass shipping_class = orders::ShippingClass::kStandard;
  base::WallMs accept_before_ms = 0;  // of the executor's time
  std::string customer_token;         // goes to the shopper, never into a row
  std::string trace_id;
};

// Nothing is asked and nothing is written; `recorder` is told the decision.
Decided decide(const ToDecide& order, causality::Recorder& recorder);

}  // namespace bookstore::checkout
