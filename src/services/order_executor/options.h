#pragma once

#include "order_executor/server/node.h"
#include "order_executor/transport/grpc_transport.h"
#include "process/options.h"

namespace bookstore::order_executor {

// Returns the transport configuration, or an error if a --members item is malformed or its address
// is not allowed.
absl::StatusOr<GrpcTransport::Config> transport_config(const process::Options& options);

// Returns the node configuration, without a database, or an error if the options contradict each
// other.
absl::StatusOr<Node::Config> node_config(const process::Options& options,
                                         const GrpcTransport::Config& cluster);

}  // namespace bookstore::order_executor
