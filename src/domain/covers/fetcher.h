#pragma once

#include <array>

#include "base/concurrency/periodic_task.h"
#include "covers/download.h"
#include "covers/store.h"

namespace bookstore::covers {

// Fetches the covers that imports have named, in the background: an import does not wait for other
// people's servers, and a picture that cannot be had leaves the drawn cover. Several processes may
// do it at once.
class Fetcher {
 public:
  // All outlive this.
  Fetcher(postgres::Pool& pool, const base::Clock& clock, DownloadRule rule);
  // Waits for what is being fetched.
  ~Fetcher();
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;

 private:
  static constexpr size_t kThreads = 4;

  // False: there is nothing to do now.
  bool fetch_next();
  void refuse(const Wanted& wanted, const absl::Status& why);

  Store store_;
  const base::Clock& clock_;
  const DownloadRule rule_;
  std::array<base::PeriodicTask, kThreads> tasks_;
};

}  // namespace bookstore::covers
