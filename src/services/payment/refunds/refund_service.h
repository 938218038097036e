#pragma once

#include "payment/refunds/refunds.h"
#include "payment/refunds/sandbox_refunds.h"
#include "rpc/server.h"

namespace bookstore::payment {

// Registers SyncRefunds and SimulateSandboxEvent. SyncRefunds runs on threads of its own, so that a
// slow provider cannot delay the coordinator's calls, and fails with RESOURCE_EXHAUSTED if their
// queue is full. Call it before server.start(). The arguments must outlive the server's last call.
void add_refund_methods(rpc::Server& server, Refunds& refunds, SandboxRefunds& sandbox,
                        const base::Clock& clock);

}  // namespace bookstore::payment
