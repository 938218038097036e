#pragma once

#include <memory>
#include <vector>

#include "api/call.h"
#include "checkout/runner.h"
#include "crypto/secret.h"
#include "selling/payment_provider.h"
#include "telemetry/metrics.h"

namespace bookstore::order_routes {

struct StripeWebhook {
  checkout::Runner& runner;
  selling::PaymentProvider provider;
  // The signing secrets. If null, the route responds with `no_such_webhook`.
  std::shared_ptr<const std::vector<crypto::Secret>> secrets;
};

// Adds POST /v1/webhooks/stripe. A signed event only marks its order as due, and the worker then
// reads the payment from Stripe (docs/protocol.md A10). The response is 204 once the mark is
// committed, or at once if the event concerns no order. No limit applies to a signed event. The
// runner, `clock` and `metrics` must outlive the server.
void add_stripe_webhook_route(api::Routes& routes, const StripeWebhook& webhook,
                              const base::Clock& clock, telemetry::Registry& metrics);

}  // namespace bookstore::order_routes
