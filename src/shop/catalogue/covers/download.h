#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/ip_address.h"

namespace bookstore::covers {

// Limits for download(), which the cover fetcher uses for untrusted URLs.
struct DownloadPolicy {
  // Required. Called with the resolved IP address of every connection, including redirects, which
  // prevents DNS rebinding. Returning false blocks the connection.
  std::function<bool(const base::IpAddress&)> may_connect;
  // Maximum size of the response body.
  size_t bytes_max = 2 << 20;
  // For the whole transfer, including redirects.
  base::DurationMs timeout_ms = 15'000;
};

// Sends an HTTP or HTTPS GET request, follows up to three redirects and returns the response body.
// Returns InvalidArgument for permanent failures (malformed URL, other protocol, blocked address,
// too many redirects, body too large, 4xx other than 408 and 429) and Unavailable for all others,
// which may be retried. Blocks, and calls `may_connect` on the calling thread. Thread-safe.
absl::StatusOr<std::string> download(const std::string& url, const DownloadPolicy& policy);

}  // namespace bookstore::covers
