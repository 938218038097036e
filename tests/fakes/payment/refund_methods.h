#pragma once

#include "payment/refunds/refund_service.h"
#include "payment/resolution/resolver.h"

namespace bookstore::payment {

// The payment service's refund and resolution methods with the sandbox, for a test's server, which
// must serve every method. The arguments must outlive it, and it must outlive the server's calls.
struct RefundMethods {
  RefundMethods(postgres::Pool& pool, postgres::Pool& sandbox_pool, Provider& provider,
                base::Random& random)
      : clock(pool.clock()),
        sandbox(sandbox_pool, random),
        refunds(pool, selling::PaymentProvider::kSandbox, sandbox, sandbox, metrics),
        resolver(pool, provider, sandbox) {}

  void add_to(rpc::Server& server) {
    add_refund_methods(server, refunds, sandbox, clock);
    add_resolve_method(server, resolver);
  }

  const base::Clock& clock;
  telemetry::Registry metrics;
  SandboxRefunds sandbox;
  Refunds refunds;
  Resolver resolver;
};

}  // namespace bookstore::payment
