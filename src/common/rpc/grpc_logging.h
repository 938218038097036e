#pragma once

namespace bookstore::rpc {

// Disables gRPC's own log unless GRPC_VERBOSITY is set. gRPC logs every failed connect and bind,
// which this project reports as statuses and logs once where they are handled. Also disables absl's
// deadlock detection. Idempotent and thread-safe.
void silence_grpc_log();

}  // namespace bookstore::rpc
