#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/demo/shop_client.h"

namespace bookstore::crash_points {

// The shopper of the crash-points suite. Retries one checkout with the same idempotency key until
// it gets a final response. Not thread-safe.
class CheckoutClient {
 public:
  CheckoutClient(const platform::Endpoints& endpoints, const base::Clock& clock, std::string body,
                 std::string key)
      : clock_(clock),
        shop_(endpoints, clock),
        http_("127.0.0.1", endpoints.http_port, clock),
        body_(std::move(body)),
        key_(std::move(key)) {}

  // Posts the checkout until the status is 200, 202, 400 or 422. Calls `on_retry` with a
  // description of every other result ("503 no_leader", "no response"). Returns DeadlineExceeded,
  // listing those results, if `deadline` passes.
  absl::StatusOr<http::Response> buy(base::Deadline deadline,
                                     const std::function<void(const std::string&)>& on_retry);
  // Replaces the request body for later attempts. The key stays the same.
  void correct(std::string body) { body_ = std::move(body); }
  // Polls the order until it ends and returns its state and reason, e.g. "failed card_declined".
  // Calls `on_retry` with the state after every earlier poll. Returns DeadlineExceeded on timeout.
  absl::StatusOr<std::string> wait_for_end(const std::string& order_id, base::Deadline deadline,
                                           const std::function<void(const std::string&)>& on_retry);
  // Posts `body` to /v1/orders/ID/`action` with the customer's token. Returns the `status` of a 200
  // response, and otherwise "".
  std::string post(const std::string& order_id, const std::string& action,
                   const std::string& body = "");

 private:
  const base::Clock& clock_;
  cli::ShopClient shop_;
  http::Client http_;
  std::string body_;
  const std::string key_;
};

// Returns the status and problem code ("503 no_leader", "202"), or "no response".
std::string describe(const absl::StatusOr<http::Response>& response);

}  // namespace bookstore::crash_points
