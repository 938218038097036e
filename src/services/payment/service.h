#pragma once

#include "payment/intents/authoriser.h"
#include "payment/payments.h"
#include "payment/vault.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::payment {

// Registers the gRPC service bookstore.payment.v1.Payment. Tokenise stores a card in `vault` and
// returns a token for it; Prepare, Commit and Abort vote on, capture and void the payments of a
// batch of orders. Tokenise carries the order's vector clock in the call metadata; the other
// methods carry one per order in the request message. Call it before server.start(). `vault`,
// `payments` and `metrics` must outlive the server's last call.
void add_service(rpc::Server& server, Vault& vault, Payments& payments,
                 telemetry::Registry& metrics);

// The capacity for the calls that depend on a shopper's PaymentIntent.
struct IntentCallLimits {
  // Threads for Authorise. Its background calls have a quarter as many of their own.
  size_t threads = 32;
  // How many Authorise calls may wait for a thread. Background calls have a separate queue of the
  // same size. RegisterPaymentMethod never queues, because a checkout waits for it; it runs on up
  // to `threads + queue_capacity` threads instead.
  size_t queue_capacity = 256;
};
// Registers RegisterPaymentMethod and Authorise. They run on threads of their own, so that a slow
// provider cannot delay the coordinator's calls. At the limit, RegisterPaymentMethod fails with
// RESOURCE_EXHAUSTED and Authorise returns PENDING. Authorise responds within 4 s. The conditions
// of add_service() apply.
void add_intent_methods(rpc::Server& server, Vault& vault, Authoriser& authoriser,
                        const base::Clock& clock, IntentCallLimits limits = {});

// Registers ListProviderOperations and VoidAuthorisation, which `audit` and `reconcile` call. They
// work while the database and the provider disagree. The conditions of add_service() apply.
void add_recovery_methods(rpc::Server& server, ProviderLedger& ledger, Payments& payments);

// Registers the counters for payment provider calls. `payments` must outlive the last
// metrics.render().
void add_metrics(telemetry::Registry& metrics, const Payments& payments);

}  // namespace bookstore::payment
