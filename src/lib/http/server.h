#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "http/body_rule.h"
#include "http/cross_origin.h"
#include "http/router.h"
#include "telemetry/metrics.h"

namespace bookstore::http {

// The codes of the problems that the server and the router answer by themselves.
inline constexpr std::string_view kServerProblemCodes[] = {"malformed_request",
                                                           "no_such_route",
                                                           "method_not_allowed",
                                                           "not_acceptable",
                                                           "request_timeout",
                                                           "body_too_large",
                                                           "headers_too_large",
                                                           "expectation_failed",
                                                           "overloaded",
                                                           "timeout",
                                                           "internal"};

// HTTP/1.1 on one thread: parsing, writing and routing never block, so one is enough, and what a
// connection owns needs no lock. Handlers hand work to other threads and answer from there.
//
// At each limit: header block → 431, body → 413, malformed → 400, slow request → 408, slow or idle
// reader → closed, too many connections → the one that has been idle longest is closed, or 503
// `overloaded` when none is idle, a handler that does not answer in handler_ms → 503 `timeout`.
// After a request that could not be read the connection is closed. Answers to pipelined requests
// keep their order. Every answer carries the traceparent of its request, a child of the client's if
// that was valid, and X-Request-Id, the client's own or the trace's id.
class Server {
 public:
  struct Config {
    // HOST:PORT, port 0 for any. `localhost` is both loopback addresses, 127.0.0.1 and ::1, where
    // the machine has both: a browser may take either.
    std::string listen;
    size_t body_bytes_max = 64 * 1024;
    BodyRule body_rule = nullptr;  // which requests may bring more; on the HTTP thread
    size_t header_bytes_max = 8 * 1024;
    size_t connections_max = 1'024;
    // From the first byte of a request to its last; also from the connection to that first byte.
    base::DurationMs request_ms = 10'000;
    base::DurationMs idle_ms = 60'000;     // between requests of a kept connection
    base::DurationMs handler_ms = 40'000;  // longer than the longest `Prefer: wait`
    base::DurationMs write_ms = 10'000;
    // Open streams of events are never idle: without a limit of their own they would take every
    // connection. One more is told 503 `overloaded`.
    size_t streams_max = 768;
    size_t stream_bytes_max = 256 * 1024;  // that wait for a slow reader; then it is closed
    // Between two writes of a stream: proxies close what is silent, and a client that vanished
    // without a word is noticed.
    base::DurationMs heartbeat_ms = 15'000;
    CrossOrigin cross_origin;  // whose pages may use it from a browser
  };

  // All but config outlive the server. `metrics` may be null.
  Server(Config config, const Router& router, const base::Clock& clock, base::Random& random,
         telemetry::Registry* metrics = nullptr);
  // Shuts down without grace if nobody did.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Binds and starts serving. The port bound; AlreadyExists when it is taken; InvalidArgument for
  // an address that is none.
  absl::StatusOr<int> start();
  // Stops accepting, closes idle connections, lets exchanges in flight be answered until the
  // deadline, then closes everything and joins. Idempotent; not from a handler.
  void shutdown(base::Deadline deadline);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace bookstore::http
