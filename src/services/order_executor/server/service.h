#pragma once

#include <optional>

#include "contracts/methods.h"
#include "order_executor/coordinator/rpc_participants.h"
#include "order_executor/server/node.h"
#include "rpc/server.h"

namespace bookstore::order_executor {

// Registers the handlers of bookstore.order_executor.v1.OrderExecutor. Call before server.start().
// `node` and `participants` (the inventory and payment clients, whose circuit breakers the Status
// RPC reports) must outlive the server's last call.
void add_service(rpc::Server& server, Node& node, const RpcParticipants& participants);

// Validates a request and converts it to a Submit command. Returns InvalidArgument, without quoting
// any value, if a field is malformed or out of range: 1 to 100 lines, quantities of 1 to 99, a
// positive amount, and a card token of 1 to 64 bytes. `call_clock` is the call's vector clock,
// including the caller's send event, and is merged into the command's clock.
absl::StatusOr<Submit> read_submit(const contracts::executor::SubmitRequest& request,
                                   const causality::VectorClock& call_clock);

}  // namespace bookstore::order_executor
