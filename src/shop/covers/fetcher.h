#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/lease_worker.h"
#include "base/ip_address.h"
#include "covers/store.h"

namespace bookstore::covers {

// Limits for download(), which the cover fetcher uses for untrusted URLs.
struct DownloadPolicy {
  // Required. Called with the resolved IP address of every connection, including redirects, which
  // prevents DNS rebinding. Returning false blocks the connection.
  std::function<bool(const base::IpAddress&)> may_connect;
  // Maximum size of the response body.
  size_t bytes_max = kImageBytesMax;
  // For the whole transfer, including redirects.
  base::DurationMs timeout_ms = 15'000;
};

// Sends an HTTP or HTTPS GET request, follows up to three redirects and returns the response body.
// Returns InvalidArgument for permanent failures (malformed URL, other protocol, blocked address,
// too many redirects, body too large, 4xx other than 408 and 429) and Unavailable for all others,
// which may be retried. Blocks, and calls `may_connect` on the calling thread. Thread-safe.
absl::StatusOr<std::string> download(const std::string& url, const DownloadPolicy& policy);

// Downloads the cover images that imports have queued. Runs on background threads so that an import
// does not wait for third-party servers. Accepts JPEG, PNG and WebP images of up to 6000 pixels per
// side. Transient failures are retried with exponential backoff, for up to 6 attempts in total. If
// a download fails permanently, the book keeps its previous image or placeholder. Several processes
// may run a Fetcher concurrently.
class Fetcher {
 public:
  // Starts to poll. `pool` and `clock` must outlive this object. The destructor waits for the
  // downloads in flight, each for at most `policy.timeout_ms` plus two database calls of 5 s.
  Fetcher(postgres::Pool& pool, const base::Clock& clock, DownloadPolicy policy);

 private:
  static constexpr size_t kThreads = 4;

  // Starts one pending download. Returns the delay until its next call.
  base::DurationMs claim_next();
  void fetch(const DownloadJob& job);
  void handle_failure(const DownloadJob& job, const absl::Status& error);

  Store store_;
  const base::Clock& clock_;
  const DownloadPolicy policy_;
  base::LeaseWorker leases_{{{"cover-download", kThreads}}};
};

}  // namespace bookstore::covers
