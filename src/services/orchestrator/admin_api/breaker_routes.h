#pragma once

#include <vector>

#include "api/call.h"
#include "executor_client/client.h"
#include "failure_policy/failure_policy.h"
#include "orders/forced_breakers.h"
#include "rpc/client.h"

namespace bookstore::orchestrator {

// The owners of the circuit breakers and of their configuration. They must outlive the server.
struct Breakers {
  const failure_policy::ActivePolicy& policies;
  orders::ForcedBreakers& forced;  // The operators' overrides, which all processes share.
  executor_client::Client& executor;
  std::vector<const rpc::Client*> services;  // Verification, payment, fraud and suggestions.
};

// Adds the routes that show the failure policy and the circuit breakers, and that override a
// breaker.
void add_breaker_routes(api::Routes& routes, const Breakers& breakers);

// Returns the schema Breaker, with the state changes at or after `since_ms`. Exposed for tests.
json::Object breaker_json(const rpc::BreakerReport& breaker, base::WallMs since_ms,
                          const orders::ForcedBreakers::OverrideMap& overrides);

}  // namespace bookstore::orchestrator
