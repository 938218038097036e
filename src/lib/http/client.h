#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "http/message.h"
#include "http/user_agent.h"

namespace bookstore::http {

// A UserAgent for one trusted server, as probes, the demo and tests need it.
// Not thread-safe.
class Client {
 public:
  // Uses plain HTTP. `clock` must outlive the client.
  Client(const std::string& host, int port, const base::Clock& clock);
  // `url` is http[s]://HOST[:PORT][/PATH] without a trailing slash, and precedes every target.
  Client(std::string url, UserAgentOptions options, const base::Clock& clock);

  // Sends a request and returns the response, whatever its HTTP status. `target` is the path and
  // query. Returns UNAVAILABLE if the connection fails or the response is invalid or too large, and
  // DEADLINE_EXCEEDED on timeout.
  absl::StatusOr<Response> request(const std::string& method, const std::string& target,
                                   Headers headers, std::string_view body, base::Deadline deadline);

  // A callback that request() invokes with every response before returning it.
  using ResponseObserver =
      std::function<void(const std::string& method, const std::string& target, const Response&)>;
  void set_response_observer(ResponseObserver observer);

 private:
  const std::string url_;
  const base::Clock& clock_;
  UserAgent agent_;
  ResponseObserver observer_;
};

}  // namespace bookstore::http
