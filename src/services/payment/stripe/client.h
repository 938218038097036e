#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "base/clock.h"
#include "payment/stripe/account_health.h"
#include "payment/stripe/rate_limiter.h"
#include "payment/stripe/responses.h"
#include "payment/stripe/stripe_config.h"
#include "payment/stripe/transport.h"
#include "telemetry/metrics.h"

namespace bookstore::payment::stripe {

// Sends requests within the rate limit, and records their results in the metrics, the log and the
// account's health. Thread-safe.
class Client {
 public:
  struct Reply {
    int status = 0;
    std::optional<ApiError> error;  // Set if the status is not 200 and the body is Stripe's.
  };
  // Parses the body of a 200 response.
  using BodyReader = std::function<absl::Status(std::string_view body)>;

  Client(Config config, const base::Clock& clock, telemetry::Registry& metrics);

  // Waits for the rate limit, but fails at once if that would outlast the deadline. Repeats a
  // request that got 429, which Stripe has not executed, at most twice. Returns an error if there
  // is no response or `read_body` fails.
  absl::StatusOr<Reply> call(const Request& request, IntentCall call, const BodyReader& read_body);
  AccountHealth health() const;

 private:
  bool wait_for_token(IntentCall call);
  absl::StatusOr<Reply> send(const Request& request, base::Deadline deadline,
                             const BodyReader& read_body);
  absl::Status record_failure(const Request& request, const char* result, absl::Status status);
  void count(const Request& request, const std::string& result);

  const base::Clock& clock_;
  telemetry::Registry& metrics_;
  Transport transport_;
  mutable std::mutex mutex_;  // Guards the members below.
  RateLimiter limiter_;
  AccountHealth health_;
};

}  // namespace bookstore::payment::stripe
