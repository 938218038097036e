#pragma once

#include "base/concurrency/lease_worker.h"
#include "covers/download.h"
#include "covers/store.h"

namespace bookstore::covers {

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
