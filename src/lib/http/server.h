#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "http/body_limit_override.h"
#include "http/cross_origin.h"
#include "http/router.h"
#include "http/trusted_proxies.h"
#include "telemetry/metrics.h"

namespace bookstore::http {

// The values of `code` in the error responses (RFC 9457) that the server generates itself.
inline constexpr std::string_view kServerProblemCodes[] = {
    "malformed_request", "no_such_route",     "method_not_allowed", "request_timeout",
    "body_too_large",    "headers_too_large", "expectation_failed", "overloaded",
    "timeout",           "internal"};

// An HTTP/1.1 server with a single event loop thread, the "HTTP thread". Parsing, routing and
// writing never block, and per-connection state needs no locks. Handlers pass blocking work to
// other threads and respond from there.
//
// Limits and errors:
// - Header too large: 431. Body too large: 413. Malformed request: 400. Slow request: 408. The
//   connection is closed after each of these.
// - Idle connection or slow reader: the connection is closed.
// - Too many connections: among those that wait for their client (idle, slow request or slow
//   reader), the oldest is closed. If there is none, the new one gets 503 `overloaded`.
// - Too many connections of one peer: the same among that peer's connections, but the new one is
//   closed without a response.
// - No response within handler_timeout_ms: 503 `timeout`.
//
// Pipelined requests get their responses in order. Every response has a traceparent header (a child
// of the client's, if valid) and an X-Request-Id header (the client's, if valid, or the trace id).
class Server {
 public:
  struct Config {
    // HOST:PORT. Port 0 selects a free port. `localhost` binds 127.0.0.1 and, if available, ::1,
    // because a browser may use either.
    std::string listen;
    bool reuse_port = false;  // Sets SO_REUSEPORT, which shares the port with the same user only.
    size_t max_body_bytes = 64 * 1024;
    BodyLimitOverride body_limit_override = nullptr;  // Optional. Called on the HTTP thread.
    size_t max_header_bytes = 32 * 1024;  // Leaves room for the cookies of a parent domain.
    size_t max_connections = 1'024;
    // Applies to each client_network() that is not among `trusted_proxies`. 0 disables the limit.
    size_t max_connections_per_peer = 0;
    TrustedProxies trusted_proxies = {};
    // Limits the time to receive a request, and the wait for a new connection's first byte.
    base::DurationMs request_timeout_ms = 10'000;
    base::DurationMs idle_timeout_ms = 60'000;  // Between requests on a keep-alive connection.
    // Time that a handler has to respond. Must exceed the longest long poll (`Prefer: wait`, 30 s).
    base::DurationMs handler_timeout_ms = 40'000;
    // Time to write one response or one piece of a stream. The connection is then closed.
    base::DurationMs write_timeout_ms = 10'000;
    // Event streams are never idle, so they could occupy every connection without their own limit.
    // Further streams get 503 `overloaded`.
    size_t max_streams = 768;
    // A stream is closed if more than this is queued for a slow reader.
    size_t max_stream_queue_bytes = 256 * 1024;
    // Maximum interval between writes on a stream. Heartbeats keep proxies from closing the
    // connection and detect dead clients.
    base::DurationMs heartbeat_ms = 15'000;
    CorsPolicy cross_origin;     // By default, no origin is allowed.
    std::string base_path = {};  // Removed from the path of each request by local_path().
  };

  // `router`, `clock`, `random` and `metrics` must outlive the server. `metrics` may be null.
  Server(Config config, const Router& router, const base::Clock& clock, base::Random& random,
         telemetry::Registry* metrics = nullptr);
  // Calls shutdown() without a grace period.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Binds the address, starts the HTTP thread and returns the bound port. Returns INVALID_ARGUMENT
  // for an invalid address, ALREADY_EXISTS if it is in use, and PERMISSION_DENIED or UNAVAILABLE
  // for other bind errors.
  absl::StatusOr<int> start();
  // Closes each connection after its next response from now on, so that clients reconnect through
  // their load balancer before shutdown(). Thread-safe.
  void disable_keep_alive();
  // Stops accepting, closes idle connections and lets in-flight requests finish until `deadline`.
  // Then closes the remaining connections and joins the thread. Idempotent. Must not be called from
  // a handler.
  void shutdown(base::Deadline deadline);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace bookstore::http
