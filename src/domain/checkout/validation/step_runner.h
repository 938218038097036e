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

// An order that is to be checked, and who wants to know. References live as long as the checks.
struct ToCheck {
  const orders::Held& order;
  const CheckoutRequest& request;
  const RequestContext& context;
  int32_t refusals = 0;  // verdicts under its key before this order
  base::Deadline deadline;
  std::shared_ptr<causality::Recorder> recorder;
};

struct Checked {
  PlanResult result;
  Facts facts;
  std::set<std::string> instances;  // of the checkers that were given the order
  std::string silence;              // why steps without an answer had none
  std::string policy_name;          // of the failure policy that it went by
};

// Does what the plan says: eight calls at most, side by side where it lets them. The first refusal
// cancels what runs at its server. Blocks until the last has ended, each by the deadline.
Checked check(Shared& shared, const ToCheck& order);

}  // namespace bookstore::checkout
