#pragma once

#include <optional>

#include "contracts/methods.h"
#include "order_executor/coordinator/rpc_participants.h"
#include "order_executor/server/node.h"
#include "rpc/server.h"

namespace bookstore::order_executor {

// The gRPC face of the node: bookstore.order_executor.v1.OrderExecutor. `node` and
// `participants`, whose breakers operators see, outlive the server's last call. Before
// server.start().
void add_service(rpc::Server& server, Node& node, const RpcParticipants& participants);

// Its part for operators; add_service() adds it.
void add_admin(rpc::Server& server, Node& node);
// Who belongs to the group, and the queue's settings; add_service() adds it.
void add_group(rpc::Server& server, Node& node);

// A request as an entry; InvalidArgument for one that no order can have (never names a value).
// `carried` is the clock of the call, with the caller's send event.
absl::StatusOr<Submit> read_submit(const contracts::executor::SubmitRequest& request,
                                   const causality::VectorClock& carried);

}  // namespace bookstore::order_executor
