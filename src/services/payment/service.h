#pragma once

#include "payment/payments.h"
#include "payment/vault.h"
#include "payment/vault_sweeper.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::payment {

// Registers the gRPC service bookstore.payment.v1.Payment. Tokenise carries the order's vector
// clock in the call metadata; the other methods carry one per order in the request message. Call it
// before server.start(). `vault`, `payments` and `metrics` must outlive the server's last call.
void add_service(rpc::Server& server, Vault& vault, Payments& payments,
                 telemetry::Registry& metrics);

// Registers the counters for provider calls and vault sweeps. `payments` and `sweeper` must outlive
// the last metrics.render().
void add_metrics(telemetry::Registry& metrics, const Payments& payments,
                 const VaultSweeper& sweeper);

}  // namespace bookstore::payment
