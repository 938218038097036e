#pragma once

#include <memory>
#include <set>
#include <string>

#include "base/deadline.h"
#include "causality/recorder.h"
#include "checkout/context.h"
#include "checkout/runner.h"
#include "checkout/validation/step_graph.h"
#include "checkout/validation/step_messages.h"
#include "orders/store.h"

namespace bookstore::checkout {

// The order to validate and its request. The references must stay valid during run_validation().
struct ValidationInput {
  const orders::LeasedOrder& order;
  const CheckoutRequest& request;
  const RequestContext& request_context;
  int32_t rejections = 0;  // Earlier business rejections under the same idempotency key.
  base::Deadline deadline;
  // Receives the vector clock events of the calls.
  std::shared_ptr<causality::Recorder> recorder;
  bool known_card = false;          // This e-mail address has completed an order with this card.
  const CardFacts* card = nullptr;  // Set if the request has a payment method instead of a card.
};

// The result of run_validation() and the data to store with the outcome.
struct ValidationReport {
  ValidationResult result;
  StepOutputs outputs;
  std::set<std::string> instances;  // Those that were sent an Init, as "service=HOST:PORT".
  std::string failure_reason;       // The errors of failed steps, for operators.
  std::string policy_name;          // Name of the active timeout and fallback configuration.
  // True if Tokenise was called, unless payment or its provider was down. A timeout counts as sent.
  bool card_sent = false;
};

// Validates one order by executing the step graph (step_graph.h) against the verification, fraud,
// suggestions and payment services, running independent calls in parallel. The first rejection, or
// the failure of a mandatory service, cancels the calls in flight. Blocks until every call has
// finished, which is bounded by the deadline.
ValidationReport run_validation(Context& context, const ValidationInput& order);

}  // namespace bookstore::checkout
