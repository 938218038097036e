#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/concurrency/worker_pool.h"
#include "base/deadline.h"
#include "base/expiring_map.h"
#include "catalogue/search/filters.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

// Facet counts for a result list: the number of books that each value of a filter would match, with
// all other filters applied.
struct FilterCounts {
  template <class Value>
  using Of = std::vector<std::pair<Value, int64_t>>;

  int64_t total = 0;  // Books that match all filters.
  Of<std::string> languages, subjects;  // By descending count; at most kValuesMax each.
  Of<int64_t> prices;  // Books at or below each of a few prices in minor units.
  int64_t in_stock = 0;
};

// Computes and caches facet counts in PostgreSQL for the catalogue API. Must be owned by a
// shared_ptr. Thread-safe. Calls block on the database.
class FilterCounter : public std::enable_shared_from_this<FilterCounter> {
 public:
  static constexpr int kValuesMax = 50;

  // `threads` runs background refreshes and must be stopped before `pool` is destroyed.
  FilterCounter(postgres::Pool& pool, base::WorkerPool& threads) : pool_(pool), threads_(threads) {}

  // Returns the facet counts of the whole catalogue. Counting scans every book (about 100 ms for a
  // few tens of thousands), so results are cached: an entry older than 10 s is returned as is and
  // refreshed in the background. On a cache miss, returns DeadlineExceeded if counting takes more
  // than 300 ms, and fills the cache in the background.
  absl::StatusOr<FilterCounts> count(const Filters& filters, base::Deadline deadline);
  // Returns the facet counts of `book_ids`, typically the results of a query. Not cached.
  absl::StatusOr<FilterCounts> count_among(const std::vector<std::string>& book_ids,
                                           const Filters& filters, base::Deadline deadline);

 private:
  struct Known {
    FilterCounts counts;
    base::SteadyMs at_ms = 0;
  };
  absl::StatusOr<FilterCounts> count_now(const Filters& filters, base::Deadline deadline);
  void count_behind(const Filters& filters);

  postgres::Pool& pool_;
  base::WorkerPool& threads_;
  base::ExpiringMap<Known> known_{{.lifetime_ms = 600'000, .capacity = 256}};
  std::atomic<bool> counting_{false};  // Limits background refreshes to one at a time.
};

}  // namespace bookstore::catalogue
