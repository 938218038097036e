#pragma once

#include <vector>

#include "tests/models/intents/state.h"

// A hand-written model of Stripe's PaymentIntents with manual capture
// (https://docs.stripe.com/payments/paymentintents/lifecycle) and of its idempotency keys
// (https://docs.stripe.com/api/idempotent_requests). It shares no code with the sandbox.
namespace bookstore::models::intents {

struct ProviderStep {
  Provider after;
  Response response;
  bool fault;  // Progress must not depend on this step.
  const char* label;
};

// Returns every possible result of `request`.
std::vector<ProviderStep> provider_responses(const Scope& scope, const Provider& before,
                                             const Request& request);
// Returns the changes that occur without a waiting caller: late requests, the shopper's actions,
// expiry and the Dashboard. `row` determines which intent the shopper and an operator know.
std::vector<ProviderStep> provider_events(const Scope& scope, const Provider& before,
                                          const Row& row);

const char* name_of(Status status);

}  // namespace bookstore::models::intents
