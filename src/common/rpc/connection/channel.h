#pragma once

#include <memory>
#include <mutex>
#include <string>

#include "base/clock.h"
#include "rpc/transport.h"

namespace grpc {
class Channel;
class Status;
}  // namespace grpc

namespace bookstore::rpc {

// Timeouts that detect a dead or stopped peer. A keepalive ping is sent when nothing has been
// received for the interval, and the connection is closed if no acknowledgement follows within the
// timeout, which is also the TCP user timeout. gRPC's own threads acknowledge pings, so slow
// handlers do not cause a disconnect.

inline constexpr int kClientKeepaliveIntervalMs = 2'000;
inline constexpr int kClientKeepaliveTimeoutMs = 4'000;
// A server only needs to release the descriptors of dead clients, which is not urgent.
inline constexpr int kServerKeepaliveIntervalMs = 10'000;
inline constexpr int kServerKeepaliveTimeoutMs = 20'000;
// Newer gRPC versions wait this long for an acknowledgement, by default a minute. Others ignore it.
inline constexpr char kPingTimeoutArgument[] = "grpc.http2.ping_timeout_ms";

// Timeout of one connection attempt: three round trips on a busy host. With a shorter timeout,
// abandoned handshakes add load to a slow server, which then never becomes reachable. A process
// that is down refuses the connection at once.
inline constexpr int kClientHandshakeMs = 2'000;
// A server closes a connection that has not completed the TLS and HTTP/2 handshakes by then.
inline constexpr int kServerHandshakeMs = 2 * kClientHandshakeMs;

// The gRPC channel to one address. Keepalives close its connection to a dead server.
// In addition, the channel is replaced by a new one, which resolves the name again, if:
// - calls keep timing out, although the server may still acknowledge pings;
// - the address is a name and there is no connection. gRPC would use the addresses from the time of
//   the disconnect, and after a failed lookup it waits up to two minutes before the next.
// Calls in flight finish on the old channel. Internal to rpc. Thread-safe.
class Channel {
 public:
  struct Config {
    std::string address;
    std::string role;  // With mutual TLS, the kind of process that the certificate must name.
    base::DurationMs reconnect_max_ms = 1'000;
    std::shared_ptr<const Transport> transport = Transport::of_process();
  };
  // Does not connect. `clock` must outlive this object.
  Channel(Config config, const base::Clock& clock);

  // Starts or completes a replacement if one is due. Does not block.
  void maintain();
  // Calls maintain() and returns the channel, on which the caller must start a call.
  std::shared_ptr<grpc::Channel> get();
  // Records the result of a call.
  void record(const grpc::Status& status);
  bool connected() const;
  // Calls maintain(), starts to connect if the channel is idle, and returns connected().
  bool connect();

 private:
  std::shared_ptr<grpc::Channel> create() const;
  // Returns the channel that is no longer needed, if any.
  std::shared_ptr<grpc::Channel> replace_if_due_locked();

  const Config config_;
  const bool is_name_;  // False for an IP address or a Unix socket.
  const base::Clock& clock_;

  mutable std::mutex mutex_;  // Guards the members below.
  std::shared_ptr<grpc::Channel> current_;
  // Replaces current_ once it is connected. Until then, calls to an unreachable server still fail
  // at once, and the last known address stays in use during a DNS outage.
  std::shared_ptr<grpc::Channel> next_;
  base::SteadyMs created_ms_;  // Of the newest channel.
  int timeouts_ = 0;           // Consecutive calls that timed out on an open connection.
  base::SteadyMs first_timeout_ms_ = 0;
};

}  // namespace bookstore::rpc
