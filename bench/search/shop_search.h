#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "catalogue/search/browse_request.h"
#include "http/client.h"

namespace bookstore::bench {

// Searches a running shop through GET /v1/books, as the storefront does. Not thread-safe.
class ShopSearch {
 public:
  // `url` is the shop's address without a trailing slash.
  explicit ShopSearch(const std::string& url)
      : url_(url), client_(url, http::UserAgentOptions(), clock_) {}

  struct Result {
    std::vector<std::string> books;  // The first ten ids.
    bool degraded = false;           // The shop had no complete semantic results.
  };
  // Blocks. Returns an error if the shop cannot be reached or does not respond with 200.
  absl::StatusOr<Result> search(const std::string& query, catalogue::SearchMode mode);

 private:
  const std::string url_;
  const base::SystemClock clock_;
  http::Client client_;
};

}  // namespace bookstore::bench
