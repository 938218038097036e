#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"
#include "http/user_agent.h"
#include "payment/stripe/requests.h"

namespace bookstore::payment::stripe {

struct HttpResponse {
  int status = 0;
  std::string body;
  std::string request_id;               // Finds the request in Stripe's Dashboard.
  base::DurationMs retry_after_ms = 0;  // 0 if the header is absent.
};

// Sends requests to Stripe. It verifies certificates against the system's store, follows no
// redirects, and keeps one connection per concurrent caller for reuse. For https it uses the proxy
// of the variables https_proxy and no_proxy. Thread-safe.
class Transport {
 public:
  Transport(std::string api_url, crypto::Secret secret_key);

  // Blocks for at most `timeout_ms`. Returns DEADLINE_EXCEEDED after that, or UNAVAILABLE if there
  // is no response or it exceeds kResponseBytesMax. The request may have had effect in both cases.
  absl::StatusOr<HttpResponse> send(const Request& request, base::DurationMs timeout_ms);

 private:
  http::UserAgent take_agent();

  const std::string api_url_;
  const crypto::Secret secret_key_;
  std::mutex mutex_;  // Guards idle_.
  std::vector<http::UserAgent> idle_;
};

}  // namespace bookstore::payment::stripe
