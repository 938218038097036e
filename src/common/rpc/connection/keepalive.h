#pragma once

// Timeouts that detect a dead or stopped peer. A keepalive ping is sent when nothing has been
// received for the interval, and the connection is closed if no acknowledgement follows within the
// timeout, which is also the TCP user timeout. gRPC's own threads acknowledge pings, so slow
// handlers do not cause a disconnect.
namespace bookstore::rpc {

inline constexpr int kClientKeepaliveIntervalMs = 2'000;
inline constexpr int kClientKeepaliveTimeoutMs = 4'000;
// A server only needs to release the descriptors of dead clients, which is not urgent.
inline constexpr int kServerKeepaliveIntervalMs = 10'000;
inline constexpr int kServerKeepaliveTimeoutMs = 20'000;

// Timeout of one connection attempt: three round trips on a busy host. With a shorter timeout,
// abandoned handshakes add load to a slow server, which then never becomes reachable. A process
// that is down refuses the connection at once.
inline constexpr int kClientHandshakeMs = 2'000;
// A server closes a connection that has not completed the TLS and HTTP/2 handshakes by then.
inline constexpr int kServerHandshakeMs = 2 * kClientHandshakeMs;

}  // namespace bookstore::rpc
