#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "http/user_agent.h"
#include "otlp/config.h"

namespace bookstore::otlp {

// Posts OTLP/HTTP requests to a collector and reuses the connection. Not thread-safe.
class CollectorClient {
 public:
  // A request in progress calls `may_continue` at least once a second.
  CollectorClient(const Config& config, std::function<bool()> may_continue);

  // Returns the body of a successful response. Returns UNAVAILABLE if the protocol allows a retry,
  // and FAILED_PRECONDITION otherwise. Error messages contain neither the URL nor a header.
  absl::StatusOr<std::string> post(const std::string& body, base::DurationMs timeout_ms);

 private:
  const std::string url_;
  http::Headers headers_ = {{"Content-Type", "application/x-protobuf"}};
  http::UserAgent agent_;
};

}  // namespace bookstore::otlp
