#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "http/client.h"
#include "platform/state/endpoints.h"

namespace bookstore::crash_points {

// Performs operator actions on orders through the admin API, for the crash-points suite. Not
// thread-safe.
class Operator {
 public:
  // `token` is the platform's admin token (64 hex digits).
  Operator(const platform::Endpoints& endpoints, const base::Clock& clock, std::string token)
      : clock_(clock),
        http_("127.0.0.1", endpoints.http_port, clock),
        authorization_("Bearer " + std::move(token)) {}

  // Posts `action` ("approve", "decline", "retry", "abort" or "resolve") and returns the HTTP
  // status, or 0 if there was no response. 200 means applied and 409 rejected. After 0 or 503 the
  // outcome is unknown, and the caller must read the order's state.
  int act(const std::string& action, const std::string& order_id);
  // As act(), for any path below /admin/v1. Sends `key` as Idempotency-Key unless it is empty.
  int post(const std::string& path, const std::string& body, const std::string& key = "");

 private:
  const base::Clock& clock_;
  http::Client http_;
  const std::string authorization_;
};

}  // namespace bookstore::crash_points
