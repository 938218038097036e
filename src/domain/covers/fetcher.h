#pragma once

#include <array>

#include "base/concurrency/periodic_task.h"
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
  // Starts the threads. `pool` and `clock` must outlive this object.
  Fetcher(postgres::Pool& pool, const base::Clock& clock, DownloadPolicy policy);
  // Waits for the downloads in flight, each for at most `policy.timeout_ms` plus two database calls
  // of 5 s.
  ~Fetcher();
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;

 private:
  static constexpr size_t kThreads = 4;

  // Processes one pending download. Returns false if none is due or the database is unavailable.
  bool fetch_next();
  void handle_failure(const DownloadJob& job, const absl::Status& error);

  Store store_;
  const base::Clock& clock_;
  const DownloadPolicy policy_;
  std::array<base::PeriodicTask, kThreads> tasks_;
};

}  // namespace bookstore::covers
