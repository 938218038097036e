#pragma once

#include <memory>

namespace grpc {
class Channel;
class Server;
}  // namespace grpc

namespace bookstore::rpc {

// The liveness check of gRPC's event loop, which offers no callback for that purpose. It calls the
// server's health service through a socket pair, so it needs gRPC's polling threads but neither the
// network nor a valid certificate. Internal to rpc. Not thread-safe.
class PollerWatch {
 public:
  // `server` must be running and outlive this object.
  explicit PollerWatch(grpc::Server& server);

  // Starts a call unless one is in flight. Call it about once a second.
  void check();

 private:
  struct State;

  grpc::Server& server_;
  const std::shared_ptr<State> state_;  // Shared with the call in flight.
  std::shared_ptr<grpc::Channel> channel_;
};

}  // namespace bookstore::rpc
