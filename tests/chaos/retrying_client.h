#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "http/client.h"
#include "platform/state/endpoints.h"

namespace bookstore::chaos {

// The result of one checkout, including all of its retries.
struct PurchaseResult {
  http::Response response;  // The first response that is not retryable.
  int attempts = 0;
  // Count by error, e.g. "503 outcome_unknown", "no connection".
  std::map<std::string, int> errors;
  int missing_retry_hints = 0;  // Retryable errors that lack Retry-After or `"retryable": true`.
};

// Returns true if the client should repeat the request with the same idempotency key: 409
// in_progress, a 429 that is marked retryable, or 503.
bool should_retry(const http::Response& response);
// Returns the status and problem code, e.g. "503 outcome_unknown", or only the status, e.g. "202".
std::string describe_response(const http::Response& response);

// A checkout client that follows the API's retry contract. It resends the same body and idempotency
// key after Retry-After or a broken connection, each time to the next orchestrator, until it gets a
// final response. Used by the fault and integration tests. Not thread-safe.
class RetryingClient {
 public:
  // `orchestrator` is the 1-based instance that receives the first request.
  RetryingClient(const platform::Endpoints& endpoints, const base::Clock& clock,
                 base::Random& random, int orchestrator = 1);

  // Posts `body` to /v1/checkout. Returns DeadlineExceeded, listing the errors received, if there
  // is no final response before `deadline`.
  absl::StatusOr<PurchaseResult> buy(const std::string& body, const std::string& key,
                                     base::Deadline deadline);

 private:
  // Returns the delay before the next attempt and counts the error in `purchase`. Returns nullopt
  // if the response is final.
  std::optional<base::DurationMs> retry_delay_ms(const absl::StatusOr<http::Response>& response,
                                                 PurchaseResult& purchase);

  const base::Clock& clock_;
  base::Random& random_;
  std::vector<std::unique_ptr<http::Client>> clients_;
  size_t current_client_;
};

}  // namespace bookstore::chaos
