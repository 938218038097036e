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
struct ToCheck {
  const orders::Held& order;
  const CheckoutRequest& request;
  const RequestContext& context;
  int32_t refusals = 0;  // Earlier business rejections under the same idempotency key.
  base::Deadline deadline;
  std::shared_ptr<causality::Recorder> recorder;
};

// The result of run_validation() and the data to store with the outcome.
struct Checked {
  PlanResult result;
  Facts facts;
  std::set<std::string> instances;  // Checker instances that received the order.
  std::string silence;  // The errors of failed steps, for operators.
  std::string policy_name;  // The failure policy that was applied.
};

// Executes the step graph (step_graph.h) for one order, running independent calls in parallel. The
// first rejection cancels the calls in flight. Blocks until every call has finished, which is
// bounded by the deadline.
Checked check(Shared& shared, const ToCheck& order);

}  // namespace bookstore::checkout
