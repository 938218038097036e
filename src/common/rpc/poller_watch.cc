#include "rpc/poller_watch.h"

#include <grpcpp/create_channel_posix.h>
#include <grpcpp/server_posix.h>
#include <sys/socket.h>

#include <atomic>

#include "base/concurrency/liveness.h"
#include "rpc/health.h"

namespace bookstore::rpc {

struct PollerWatch::State {
  base::EventLoopWatch loop{"gRPC"};
  std::atomic<bool> in_flight = false, connected = false;
};

PollerWatch::PollerWatch(grpc::Server& server)
    : server_(server), state_(std::make_shared<State>()) {
  state_->loop.ran();
}

void PollerWatch::check() {
  if (state_->in_flight) return;
  if (!state_->connected) {
    int sockets[2];
    // A lack of descriptors is overload, and shows nothing about the loop.
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, sockets) != 0)
      return state_->loop.ran();
    grpc::AddInsecureChannelFromFd(&server_, sockets[0]);
    channel_ = grpc::CreateInsecureChannelFromFd("self", sockets[1]);
  }
  state_->in_flight = true;
  start_health_check(channel_, base::EventLoopWatch::kStalledMs,
                     [state = state_](const grpc::Status& status, bool) {
                       if (status.ok()) state->loop.ran();
                       // A channel on a given socket cannot reconnect.
                       state->connected = status.ok();
                       state->in_flight = false;
                     });
}

}  // namespace bookstore::rpc
