#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "http/message.h"

namespace bookstore::http {

// A blocking HTTP/1.1 client for the command line tools, the demo and tests. It reuses its
// connection. If a reused connection fails before any response byte is read, a GET or HEAD request
// is retried once on a new connection. Not thread-safe.
class Client {
 public:
  // `clock` must outlive the client. `max_body_bytes` limits the size of response bodies.
  Client(std::string host, int port, const base::Clock& clock,
         size_t max_body_bytes = 16 * 1024 * 1024);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Sends a request and returns the response, whatever its HTTP status. `target` is the path and
  // query. Returns UNAVAILABLE if the connection fails or the response is invalid or too large, and
  // DEADLINE_EXCEEDED on timeout. The deadline does not cover resolving the host name.
  absl::StatusOr<Response> request(std::string method, std::string target, Headers headers,
                                   std::string body, base::Deadline deadline);

  // A callback that request() invokes with every response before returning it.
  using ResponseObserver =
      std::function<void(const std::string& method, const std::string& target, const Response&)>;
  void set_response_observer(ResponseObserver observer);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
  ResponseObserver observer_;
};

}  // namespace bookstore::http
